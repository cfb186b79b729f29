using RedisLib.Resp;
using RedisLib.Slots;

namespace RedisLib.Modes.Cluster;

/// <summary>
/// Moves slots with the server's atomic slot migration, which copies the slots in the background and then switches their owner at once.
/// </summary>
internal abstract class AtomicMigration(IReshardNodes connections, SlotMove move)
{
    /// <summary>The interval at which the state of a migration is polled. A small migration takes a few tens of milliseconds.</summary>
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(10);

    private static readonly RedisCommand SupportQuery = RedisCommand.Create("COMMAND", "INFO", "cluster|migration", "cluster|migrateslots");

    /// <summary>The commands that cancel all migrations in Redis and in Valkey. A server rejects the one that it doesn't know.</summary>
    public static readonly RedisCommand[] CancelCommands =
        [RedisCommand.Create("CLUSTER", "MIGRATION", "CANCEL", "ALL"), RedisCommand.Create("CLUSTER", "CANCELSLOTMIGRATIONS")];

    protected IReshardNodes Connections => connections;

    protected SlotMove Move => move;

    protected IEnumerable<RedisArgument> Ranges =>
        SlotRange.FromSlots(move.Slots).SelectMany(range => new RedisArgument[] { range.First, range.Last });

    /// <summary>Returns a migration that both nodes support and that is safe for the target, or null if there is none.</summary>
    public static async Task<AtomicMigration?> TryCreateAsync(IReshardNodes connections, SlotMove move)
    {
        var replies = await Task.WhenAll(
            new[] { move.Source, move.Target }.Select(node => connections.SendAsync(node.Endpoint, [SupportQuery]))).ConfigureAwait(false);
        bool IsSupported(int command) => Array.TrueForAll(replies, reply => !reply[0].IsError && !reply[0].AsArray()[command].IsNull);
        return IsSupported(0) && await RedisImport.CanStartAsync(connections, move.Target).ConfigureAwait(false)
            ? new RedisImport(connections, move)
            : IsSupported(1) ? new ValkeyExport(connections, move) : null;
    }

    /// <summary>Cancels the migrations of a node, unless it's unreachable. Their slots stay with the source.</summary>
    public static async Task CancelAllAsync(IReshardNodes connections, ClusterNodeReport node)
    {
        try
        {
            _ = await connections.SendAsync(node.Endpoint, CancelCommands).ConfigureAwait(false);
        }
        catch (RedisConnectionException)
        {
            // A migration doesn't survive a restart.
        }
    }

    /// <summary>Runs the migration. If it fails or is canceled, it isn't left running on the servers.</summary>
    /// <param name="check">Runs while the migration is in progress, and throws to cancel it.</param>
    /// <param name="cancellationToken">A token to cancel the migration.</param>
    /// <exception cref="RedisException">The migration failed.</exception>
    public async Task RunAsync(Func<Task> check, CancellationToken cancellationToken)
    {
        try
        {
            await StartAsync().ConfigureAwait(false);
            while (!await IsCompleteAsync().ConfigureAwait(false))
            {
                await check().ConfigureAwait(false);
                await connections.DelayAsync(PollInterval, cancellationToken).ConfigureAwait(false);
            }
        }
        catch (Exception failure) when (failure is RedisException or OperationCanceledException)
        {
            await Task.WhenAll(CancelAllAsync(connections, move.Target), CancelAllAsync(connections, move.Source)).ConfigureAwait(false);
            throw;
        }
    }

    protected abstract Task StartAsync();

    /// <summary>Returns whether the target owns the slots.</summary>
    /// <exception cref="RedisException">The migration failed.</exception>
    protected abstract Task<bool> IsCompleteAsync();

    private RedisAdministrationException CreateFailure(string reason) =>
        new($"Moving slots from {move.Source.Endpoint} to {move.Target.Endpoint} failed: {reason}");

    /// <summary>Uses <c>CLUSTER MIGRATION</c> (Redis 8.4 or later), which is sent to the target.</summary>
    /// <remarks>
    /// If <c>min-replicas-to-write</c> rejects an imported key, Redis discards the key and still reports success. A script checks the
    /// setting and starts the import atomically, because the target could restart with that setting between two separate commands. A
    /// later restart cancels the import.
    /// </remarks>
    private sealed class RedisImport(IReshardNodes connections, SlotMove move) : AtomicMigration(connections, move)
    {
        private const string ImportScript = """
            if redis.call('info', 'replication'):find('min_slaves_good_slaves') then
              return redis.error_reply('ERR min-replicas-to-write could reject the imported keys')
            end
            return #ARGV > 0 and redis.call('cluster', 'migration', 'import', unpack(ARGV))
            """;

        private string _id = string.Empty;

        /// <summary>Returns whether the target allows the script and passes its check. Without slots, the script changes nothing.</summary>
        public static async Task<bool> CanStartAsync(IReshardNodes nodes, ClusterNodeReport target) =>
            !(await nodes.SendAsync(target.Endpoint, [RedisCommand.Create("EVAL", ImportScript, 0)]).ConfigureAwait(false))[0].IsError;

        protected override async Task StartAsync() => _id = (await Connections.RunAsync(
            Move.Target, RedisCommand.Create("EVAL", [ImportScript, 0, .. Ranges])).ConfigureAwait(false)).AsString();

        protected override async Task<bool> IsCompleteAsync()
        {
            var tasks = await Connections.RunAsync(Move.Target, RedisCommand.Create("CLUSTER", "MIGRATION", "STATUS", "ID", _id))
                .ConfigureAwait(false);
            var task = tasks.AsArray() is [var only] ? only.AsMap() : throw CreateFailure("the target has restarted");
            var state = task["state"].AsString();
            return state is "failed" or "canceled" ? throw CreateFailure(task["last_error"].AsString()) : state == "completed";
        }
    }

    /// <summary>Uses <c>CLUSTER MIGRATESLOTS</c> (Valkey 9 or later), which is sent to the source.</summary>
    private sealed class ValkeyExport(IReshardNodes connections, SlotMove move) : AtomicMigration(connections, move)
    {
        private static readonly RedisCommand ListJobs = RedisCommand.Create("CLUSTER", "GETSLOTMIGRATIONS");

        private string? _name;

        protected override async Task StartAsync()
        {
            await Connections.AuthorizeExportAsync(Move).ConfigureAwait(false);

            // The command doesn't return the name of its job, so compare the lists of jobs.
            var start = RedisCommand.Create("CLUSTER", ["MIGRATESLOTS", "SLOTSRANGE", .. Ranges, "NODE", Move.Target.Myself!.Id]);
            var replies = await Connections.RunAsync(Move.Source, [ListJobs, start, ListJobs]).ConfigureAwait(false);
            _name = replies[2].AsArray().Select(GetName).Except(replies[0].AsArray().Select(GetName), StringComparer.Ordinal)
                .FirstOrDefault();
        }

        protected override async Task<bool> IsCompleteAsync()
        {
            var jobs = await Connections.RunAsync(Move.Source, ListJobs).ConfigureAwait(false);
            var job = jobs.AsArray().Where(one => GetName(one) == _name).Select(one => one.AsMap()).FirstOrDefault()
                ?? throw CreateFailure("the source has restarted");
            var state = job["state"].AsString();
            return state is "failed" or "cancelled" ? throw CreateFailure(job["message"].AsString()) : state == "success";
        }

        private static string GetName(RespValue job) => job.AsMap()["name"].AsString();
    }
}
