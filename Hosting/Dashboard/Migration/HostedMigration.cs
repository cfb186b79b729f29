using System.Net;
using RedisLib;
using RedisLib.Administration.Migration;
using RedisTopologies.Hosting.Control;
using RedisTopologies.Hosting.Control.Status;
using RedisTopologies.Hosting.Network.Containers;
using RedisTopologies.Hosting.Planning;
using RedisTopologies.Hosting.Planning.Encryption;
using RedisTopologies.Hosting.Planning.Files;
using RedisTopologies.Hosting.Planning.LocalMachine;

namespace RedisTopologies.Hosting.Dashboard.Migration;

/// <summary>
/// Runs a <see cref="RedisMigration"/> between two resources and prevents the AppHost from making the retired resource writable again.
/// </summary>
/// <param name="source">The source of the migration.</param>
/// <param name="sourcePlan">The plan of the source, or null if it isn't a topology.</param>
/// <param name="topology">The target of the migration.</param>
/// <param name="gateway">The gateway through which containers reach servers on the host.</param>
internal sealed class HostedMigration(
    IResourceWithConnectionString source, TopologyPlan? sourcePlan, RunningTopology topology, Gateway gateway)
{
    /// <summary>The name of the resource property that shows the progress.</summary>
    public const string ProgressName = "migration.progress";

    /// <summary>The maximum time to wait for a retired topology to elect a primary after a restart.</summary>
    private static readonly TimeSpan ElectionTimeout = TimeSpan.FromSeconds(15);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    private bool _isRunning;

    private RedisTopologyResource Target => topology.Resource;

    /// <summary>
    /// Gets the path of the marker file that records that the source is retired. It is stored with the target's data so that both have the
    /// same lifetime.
    /// </summary>
    private string RecordPath => Path.Combine(topology.Plan.Directory.Path, $"migrated-from-{source.Name}");

    public Task<ExecuteCommandResult> MigrateInAsync(ExecuteCommandContext context) => ExecuteAsync(context, source, MigrateAsync);

    public Task<ExecuteCommandResult> MigrateBackAsync(ExecuteCommandContext context) => ExecuteAsync(context, Target, MigrateAsync);

    public Task<ExecuteCommandResult> CancelAsync(ExecuteCommandContext context) => ExecuteAsync(context, from: null, CancelAsync);

    public Task<ExecuteCommandResult> KeepCopyAsync(ExecuteCommandContext context) => ExecuteAsync(context, from: null, KeepCopyAsync);

    /// <summary>
    /// Makes a retired source read-only again after it has restarted as a master. Apps that wait for the source start only after this
    /// completes.
    /// </summary>
    public async Task KeepRetiredAsync(CancellationToken cancellationToken)
    {
        if (File.Exists(RecordPath) && !Volatile.Read(ref _isRunning))
        {
            Record(source, isRetired: true);
            await RedisMigration.RetireAsync(await GetOptionsAsync(source, cancellationToken).ConfigureAwait(false), cancellationToken)
                .ConfigureAwait(false);
        }
    }

    private static bool IsLocal(RedisEndpoint endpoint) =>
        endpoint.Host == KeyPair.Host || (IPAddress.TryParse(endpoint.Host, out var address) && IPAddress.IsLoopback(address));

    private TopologyPlan? GetPlan(IResource side) => side == Target ? topology.Plan : sourcePlan;

    private bool IsInContainers(IResource side) => side is ContainerResource || GetPlan(side) is { Decision.IsContainer: true };

    /// <summary>
    /// Runs a command on the migration whose source is <paramref name="from"/>, or on the unfinished migration if it is null.
    /// </summary>
    private async Task<ExecuteCommandResult> ExecuteAsync(
        ExecuteCommandContext context, IResourceWithConnectionString? from, Func<MigrationContext, CancellationToken, Task<string>> command)
    {
        if (Interlocked.Exchange(ref _isRunning, value: true))
        {
            return CommandResults.Failure($"A migration is already in progress. See the details and console log of {Target.Name}.");
        }

        try
        {
            using var lease = topology.Services.Leases.Acquire(Operation.Migration, source.Name, Target.Name);
            var progress = new ProgressProperty(topology.Services.Notifications, Target, ProgressName, "Migration");
            await using var shown = progress.ConfigureAwait(false);
            var run = await OpenAsync(context, from ?? await FindUnfinishedSourceAsync(context).ConfigureAwait(false), progress)
                .ConfigureAwait(false);
            await using var closing = run.Migration.ConfigureAwait(false);
            var message = await command(run, context.CancellationToken).ConfigureAwait(false);
            return CommandResults.Success(message, message, CommandResultFormat.Markdown, displayImmediately: true);
        }
        catch (Exception exception) when (exception is RedisException or DistributedApplicationException)
        {
            return CommandResults.Failure(exception.Message);
        }
        finally
        {
            Volatile.Write(ref _isRunning, false);
        }
    }

    private async Task<MigrationContext> OpenAsync(
        ExecuteCommandContext context, IResourceWithConnectionString from, ProgressProperty? progress)
    {
        var to = from == Target ? source : Target;
        var gatewayPorts = IsInContainers(to) ? await gateway.StartAsync(context.CancellationToken).ConfigureAwait(false) : null;
        var options = new MigrationOptions
        {
            Source = await GetOptionsAsync(from, context.CancellationToken).ConfigureAwait(false),
            Target = await GetOptionsAsync(to, context.CancellationToken).ConfigureAwait(false),
            AddressForTarget = server => gatewayPorts is null || !IsLocal(server) ? server : server with
            {
                Host = gatewayPorts.Contains(server.Port) ? topology.Plan.GatewayHost : AnnounceAddresses.ContainerHost,
            },
            Progress = progress,
        };
        var logger = topology.Services.ResourceLoggers.GetLogger(Target);
        return new MigrationContext(new RedisMigration(options, logger), from, to);
    }

    private async Task<IResourceWithConnectionString> FindUnfinishedSourceAsync(ExecuteCommandContext context)
    {
        foreach (var from in new[] { source, Target })
        {
            var migration = (await OpenAsync(context, from, progress: null).ConfigureAwait(false)).Migration;
            await using var closing = migration.ConfigureAwait(false);
            if (await migration.ReadPhaseAsync(context.CancellationToken).ConfigureAwait(false)
                is not (MigrationPhase.Apart or MigrationPhase.TargetRetired or MigrationPhase.Switched))
            {
                return from;
            }
        }

        throw new RedisAdministrationException($"There is no unfinished migration between {source.Name} and {Target.Name}.");
    }

    private async Task<string> MigrateAsync(MigrationContext run, CancellationToken cancellationToken)
    {
        var (migration, from, to) = run;
        var phase = await ReadSettledPhaseAsync(run, cancellationToken).ConfigureAwait(false);
        if (phase is MigrationPhase.Apart or MigrationPhase.TargetRetired && to == source && !File.Exists(RecordPath))
        {
            // A target without a data directory starts empty, in which case the source has the only copy of the data.
            throw new RedisAdministrationException(
                $"There is nothing to migrate back because the current data in {from.Name} wasn't migrated from {to.Name}. "
                + $"If {to.Name} is read-only, run REPLICAOF NO ONE on it to make it writable with its existing data.");
        }

        if (phase is MigrationPhase.Apart or MigrationPhase.TargetRetired)
        {
            await migration.PointAsync(overwrite: phase == MigrationPhase.TargetRetired, cancellationToken).ConfigureAwait(false);
            Record(to, isRetired: true);
        }

        try
        {
            return Complete(run, await migration.RunAsync(overwrite: false, cancellationToken).ConfigureAwait(false));
        }
        catch (Exception failure) when (failure is RedisException or OperationCanceledException)
        {
            // Report the original failure even if cleanup fails. A migration that can't be canceled resumes with the next command.
            var cleanup = HandleFailureAsync(run);
            await ((Task)cleanup).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (cleanup.IsCompletedSuccessfully && await cleanup.ConfigureAwait(false) is { } advice)
            {
                throw new RedisAdministrationException($"{failure.Message} {advice}", failure);
            }

            throw;
        }
    }

    /// <summary>Reads the migration phase. If the destination is a retired topology, waits for it to elect a primary first.</summary>
    /// <remarks>During the election, the destination doesn't appear to be retired, so its old data would block the migration.</remarks>
    private async Task<MigrationPhase> ReadSettledPhaseAsync(MigrationContext run, CancellationToken cancellationToken)
    {
        var time = topology.Services.Time;
        var start = time.GetTimestamp();
        while (true)
        {
            var phase = await run.Migration.ReadPhaseAsync(cancellationToken).ConfigureAwait(false);
            if (phase != MigrationPhase.Apart || GetPlan(run.To) is not { Membership.IsRetired: true }
                || time.GetElapsedTime(start) > ElectionTimeout)
            {
                return phase;
            }

            await Task.Delay(PollInterval, time, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Handles a failed migration by canceling it, or by completing it if writes have already switched. Returns text to append to the error
    /// message, or null if the migration was canceled.
    /// </summary>
    /// <remarks>If the source restarted or the target lost data, the user must decide how to continue, so nothing is changed.</remarks>
    private async Task<string?> HandleFailureAsync(MigrationContext run)
    {
        switch (await run.Migration.ReadPhaseAsync(CancellationToken.None).ConfigureAwait(false))
        {
            case MigrationPhase.SourceRestarted:
                return "Run migrate-keep-copy or migrate-cancel to continue.";
            case MigrationPhase.TargetLostData:
                return "Run migrate-cancel to continue.";
            case MigrationPhase.Switched:
                return Complete(run, await run.Migration.SwitchAsync(CancellationToken.None).ConfigureAwait(false));
            default:
                await run.Migration.CancelAsync(CancellationToken.None).ConfigureAwait(false);
                return null;
        }
    }

    private async Task<string> CancelAsync(MigrationContext run, CancellationToken cancellationToken)
    {
        await run.Migration.CancelAsync(cancellationToken).ConfigureAwait(false);
        Record(run.From, isRetired: false);
        Record(run.To, isRetired: true);
        return $"{run.From.Name} accepts writes. {run.To.Name} is read-only.";
    }

    private async Task<string> KeepCopyAsync(MigrationContext run, CancellationToken cancellationToken) =>
        Complete(run, await run.Migration.KeepTargetAsync(cancellationToken).ConfigureAwait(false));

    /// <summary>Records that writes have switched to the target and returns the result message for the user.</summary>
    private string Complete(MigrationContext run, SwitchResult result)
    {
        var (_, from, to) = run;
        Record(to, isRetired: false);
        Record(from, isRetired: true);
        var warning = result.IsSaved || from is RedisTopologyResource or ContainerResource
            ? string.Empty
            : $" {from.Name} couldn't save its role. Add 'replicaof 127.0.0.1 0' to its configuration before it restarts.";
        var status = result.Pause == TimeSpan.Zero
            ? "already accepts writes"
            : $"now accepts writes, after a pause of {result.Pause.TotalMilliseconds:F0} ms";
        return $"{to.Name} {status}. {from.Name} is read-only.{warning}";
    }

    private void Record(IResource side, bool isRetired)
    {
        // Skip Raft groups, which store their role in the Raft log.
        if (GetPlan(side) is { Resource.PersistsRoles: false } plan)
        {
            plan.Membership.IsRetired = isRetired;
        }

        if (side == source && isRetired)
        {
            PrivateFiles.CreateDirectory(topology.Plan.Directory.Path);
            PrivateFiles.Write(RecordPath, $"The AppHost keeps {source.Name} read-only while this file exists.\n");
        }
        else if (side == source && File.Exists(RecordPath))
        {
            File.Delete(RecordPath);
        }
    }

    private async Task<RedisOptions> GetOptionsAsync(IResourceWithConnectionString side, CancellationToken cancellationToken)
    {
        var plan = GetPlan(side);
        var text = await side.GetConnectionStringAsync(cancellationToken).ConfigureAwait(false);

        // For a resource that isn't a topology, the migration queries the servers to detect Raft, Sentinel or Cluster mode.
        var options = RedisConnectionString.Parse(plan?.Resource.Mode ?? default, text ?? string.Empty, $"ConnectionStrings:{side.Name}");
        var tls = plan?.Tls?.Client ?? options.Tls;
        if (tls is not null && side is ContainerResource && Target.FindDeveloperCertificate() is { } certificate)
        {
            tls = tls with { Authority = certificate.Certificate };
        }

        return options with { Name = side.Name, Tls = tls };
    }

    /// <summary>Holds a migration together with its source and target resources.</summary>
    private sealed record MigrationContext(RedisMigration Migration, IResource From, IResource To);
}
