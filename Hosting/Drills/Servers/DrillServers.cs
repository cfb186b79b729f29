using System.Globalization;
using RedisLib;
using RedisLib.Resp;
using RedisTopologies.Hosting.Control;
using RedisTopologies.Hosting.Control.Lifecycle;
using RedisTopologies.Hosting.Control.Statistics;
using RedisTopologies.Hosting.Experiments;
using RedisTopologies.Hosting.Network.Faults;
using RedisTopologies.Hosting.Planning;

namespace RedisTopologies.Hosting.Drills.Servers;

/// <summary>
/// Operates the servers that the apps use during a drill. For a single server, these are two hidden servers with a copy of its data, so
/// the original data is never changed. For a topology, they are its own nodes.
/// </summary>
internal sealed class DrillServers(RunningTopology topology)
{
    /// <summary>The timeout for a command. The slowest one reloads the data for a few seconds.</summary>
    private static readonly TimeSpan CommandTimeout = TimeSpan.FromSeconds(30);

    /// <summary>The time that a server has to start or to synchronize. It allows for several gigabytes of data.</summary>
    private static readonly TimeSpan SyncTimeout = TimeSpan.FromMinutes(2);

    /// <summary>The time for which Aspire may still report a server's previous exit after it has been started again.</summary>
    private static readonly TimeSpan StaleStateTime = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    private readonly Dictionary<string, RuntimeSettings> _settings = [];
    private volatile string? _primary;

    /// <summary>Gets a value indicating whether the drill runs on a copy of the data.</summary>
    public bool IsCopy => Plan.DrillServers.Count > 0;

    /// <summary>Gets the names of the servers that accept writes. If there is a copy, they never include the user's server.</summary>
    public IReadOnlyList<string> Primaries =>
        IsCopy ? [_primary ?? Plan.DrillServers[0].Name] : [.. Controller.Description!.Masters.Select(Controller.GetName)];

    /// <summary>Gets the name of the user's server, whose data is copied.</summary>
    public string Original => Plan.DataNodes[0].Name;

    /// <summary>Gets the name of the drill server that isn't the primary.</summary>
    public string Standby => Plan.DrillServers.First(server => server.Name != Primaries[0]).Name;

    private TopologyPlan Plan => topology.Plan;

    private TopologyController Controller => topology.Controller;

    /// <summary>Returns the address to which a new connection to a port is forwarded.</summary>
    public RedisEndpoint GetTarget(AnnouncedPort port) => _primary is { } primary && Controller.GetDirectAddress(primary) is var address
        ? new(address.Host, port.IsTls || address.PlaintextPort == 0 ? address.Port : address.PlaintextPort)
        : port.Target;

    /// <summary>Returns the server's commands, keyed by uppercase name.</summary>
    public async Task<Dictionary<string, CommandShape>> ListCommandsAsync(CancellationToken cancellationToken) =>
        (await ExecuteAsync(Primaries[0], RedisCommand.Create("COMMAND"), cancellationToken).ConfigureAwait(false)).AsArray()
            .DistinctBy(command => command.AsArray()[0].AsString().ToUpperInvariant())
            .ToDictionary(command => command.AsArray()[0].AsString().ToUpperInvariant(), CommandShape.Parse, StringComparer.Ordinal);

    /// <summary>Starts the drill servers, and makes one of them a replica of the user's server.</summary>
    public async Task StartCopyAsync(CancellationToken cancellationToken)
    {
        if (await NodeStep.Start.RunAsync(topology.Services, Plan.DrillServers, cancellationToken).ConfigureAwait(false) is { } failure)
        {
            throw new DistributedApplicationException(failure.Message!);
        }

        foreach (var server in Plan.DrillServers)
        {
            await WaitForInfoAsync(server.Name, "start", info => info["loading"] == "0", cancellationToken).ConfigureAwait(false);
            _settings[server.Name] =
                await RuntimeSettings.ReadAsync(command => ExecuteAsync(server.Name, command, cancellationToken)).ConfigureAwait(false);
        }

        await (Plan.IsPersistent ? SkipSyncDelayAsync(cancellationToken) : Task.CompletedTask).ConfigureAwait(false);
        await ReplicateAsync(Plan.DrillServers[0].Name, Original, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Replaces the copy's data with that of the user's server, and forwards new connections to the copy.</summary>
    public async Task CopyAsync(CancellationToken cancellationToken)
    {
        await ReplicateAsync(Primaries[0], Original, cancellationToken).ConfigureAwait(false);
        await PromoteAsync(Primaries[0], Original, cancellationToken).ConfigureAwait(false);
        ForwardTo(Primaries[0]);
    }

    /// <summary>Throws if a server has stopped, because the apps would be blamed for an outage that doesn't end.</summary>
    public void ThrowIfStopped()
    {
        if ((IsCopy ? Plan.DrillServers : Plan.Members).FirstOrDefault(server => HasExited(server.Name)) is { } stopped)
        {
            throw new InvalidOperationException($"{stopped.Name} has exited, which isn't part of any scenario.");
        }
    }

    public Task StopCopyAsync(CancellationToken cancellationToken)
    {
        _primary = null;
        return NodeStep.Stop.RunAsync(topology.Services, Plan.DrillServers, cancellationToken);
    }

    /// <summary>Makes a server a replica of another, and waits until it has the data.</summary>
    public async Task ReplicateAsync(string replica, string primary, CancellationToken cancellationToken)
    {
        var address = Controller.GetDirectAddress(primary);
        var host = Plan.Decision.IsContainer ? Plan.GetNodeHost(primary) : address.Host;
        await ExecuteAsync(replica, RedisCommand.Create("REPLICAOF", host, address.Port), cancellationToken).ConfigureAwait(false);
        await WaitForInfoAsync(replica, "synchronize", info => info.GetValueOrDefault("master_link_status") == "up", cancellationToken)
            .ConfigureAwait(false);
    }

    /// <summary>Waits until a replica has all writes of its primary, and promotes it.</summary>
    public async Task PromoteAsync(string replica, string primary, CancellationToken cancellationToken)
    {
        static long GetOffset(IReadOnlyDictionary<string, string> info) =>
            long.Parse(info["master_repl_offset"], CultureInfo.InvariantCulture);
        var offset = GetOffset(await GetInfoAsync(primary, cancellationToken).ConfigureAwait(false));
        await WaitForInfoAsync(replica, "catch up", info => GetOffset(info) >= offset, cancellationToken).ConfigureAwait(false);
        await ExecuteAsync(replica, RedisCommand.Create("REPLICAOF", "NO", "ONE"), cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Forwards new connections to a drill server.</summary>
    public void ForwardTo(string server) => _primary = server;

    /// <summary>Makes the drill servers forget their scripts, and the settings and users that were added at run time.</summary>
    public async Task ResetSettingsAsync(CancellationToken cancellationToken)
    {
        foreach (var (server, settings) in _settings)
        {
            await settings.RestoreAsync(command => ExecuteAsync(server, command, cancellationToken)).ConfigureAwait(false);
            await ExecuteAsync(server, RedisCommand.Create("SCRIPT", "FLUSH"), cancellationToken).ConfigureAwait(false);
        }
    }

    public async Task<IReadOnlyDictionary<string, string>> GetInfoAsync(string server, CancellationToken cancellationToken) =>
        ReplyFields.ParseInfo(await ExecuteAsync(server, RedisCommand.Create("INFO"), cancellationToken).ConfigureAwait(false));

    /// <summary>Sends a command to a server over a new connection that doesn't pass through the relay.</summary>
    /// <exception cref="RedisException">The command failed.</exception>
    public Task<RespValue> ExecuteAsync(string server, RedisCommand command, CancellationToken cancellationToken) =>
        Controller.ExecuteAsync(server, command, CommandTimeout, cancellationToken);

    /// <summary>Sends a command as <see cref="ExecuteAsync"/> does, but returns null if it fails.</summary>
    public async Task<RespValue?> TryExecuteAsync(string server, RedisCommand command, CancellationToken cancellationToken) =>
        (await Controller.QueryAsync(server, command, CommandTimeout, cancellationToken).ConfigureAwait(false)).Reply;

    /// <summary>Makes a persistent server send its data at once. Adding the setting to its file would restart the server.</summary>
    /// <remarks>If the server rejects the command, each full synchronization takes five seconds longer.</remarks>
    private Task<RespValue?> SkipSyncDelayAsync(CancellationToken cancellationToken) =>
        TryExecuteAsync(Original, RedisCommand.Create("CONFIG", "SET", "repl-diskless-sync-delay", "0"), cancellationToken);

    private bool HasExited(string server) => NodeStates.HasExited(topology.Services.GetState(server)?.State?.Text);

    /// <summary>Polls a server until its <c>INFO</c> reply satisfies a condition.</summary>
    /// <exception cref="DistributedApplicationException">The server exited, or the condition wasn't met in time.</exception>
    private async Task WaitForInfoAsync(
        string server, string action, Func<IReadOnlyDictionary<string, string>, bool> condition, CancellationToken cancellationToken)
    {
        var time = topology.Services.Time;
        for (var start = time.GetTimestamp();
            time.GetElapsedTime(start) < (HasExited(server) ? StaleStateTime : SyncTimeout);
            await Task.Delay(PollInterval, time, cancellationToken).ConfigureAwait(false))
        {
            // The command fails while the server is still starting.
            var reply = await TryExecuteAsync(server, RedisCommand.Create("INFO"), cancellationToken).ConfigureAwait(false);
            if (reply is { } info && condition(ReplyFields.ParseInfo(info)))
            {
                return;
            }
        }

        throw new DistributedApplicationException(
            $"{server}, which holds a copy of the data, didn't {action}. "
            + "Show hidden resources in the dashboard, and check its console log.");
    }
}
