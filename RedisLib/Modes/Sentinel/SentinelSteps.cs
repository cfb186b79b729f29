using RedisLib.Administration;

namespace RedisLib.Modes.Sentinel;

/// <summary>Queries and configures sentinels.</summary>
internal sealed class SentinelSteps(TopologySpecification specification, AdministeredNodes nodes)
{
    /// <summary>The name that a muted sentinel uses in place of SLAVEOF. Servers reject the transaction that contains it.</summary>
    private const string MutedCommand = "MUTED-SLAVEOF";

    /// <summary>Gets the down-after-milliseconds value for a planned failover.</summary>
    public long HandoverMilliseconds => (long)(specification.DownAfter + AdministeredNodes.FailoverTimeout).TotalMilliseconds;

    public Task<SentinelReport[]> ReadAsync(CancellationToken cancellationToken) =>
        SentinelReport.ReadAsync(nodes.SentinelConnections, specification.ServiceName, AdministeredNodes.ReplyTimeout, cancellationToken);

    public async Task<SentinelReport> ReadAsync(RedisEndpoint sentinel, CancellationToken cancellationToken) =>
        (await SentinelReport.ReadAsync([nodes[sentinel]], specification.ServiceName, AdministeredNodes.ReplyTimeout, cancellationToken)
            .ConfigureAwait(false))[0];

    /// <summary>Configures a sentinel to monitor the master with the settings from the topology specification.</summary>
    public async Task MonitorAsync(RedisEndpoint sentinel, RedisEndpoint master, CancellationToken cancellationToken)
    {
        var known = await nodes[sentinel].SendAsync(RedisCommand.Create("SENTINEL", "MASTER", specification.ServiceName), cancellationToken)
            .ConfigureAwait(false);
        var current = known.IsError ? null : SentinelInstance.Parse(known);
        if (current is null)
        {
            await nodes.RunAsync(
                sentinel,
                RedisCommand.Create("SENTINEL", "MONITOR", specification.ServiceName, master.Host, master.Port, specification.Quorum),
                cancellationToken)
                .ConfigureAwait(false);
        }

        if (current is null || !(current.IsMuted || HasSettings(current)))
        {
            await nodes.RunAsync(sentinel, RedisCommand.Create("SENTINEL", Settings()), cancellationToken).ConfigureAwait(false);
        }

        if (current is not null)
        {
            await ResetIfStaleAsync(sentinel, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Prevents a sentinel from changing roles and from starting an automatic failover. It can still vote.</summary>
    public Task<bool> TryMuteAsync(RedisEndpoint sentinel) => TrySetAsync(
        sentinel, "quorum", SentinelInstance.MutedQuorum, "rename-command", "SLAVEOF", MutedCommand);

    public Task<bool> TryUnmuteAsync(RedisEndpoint sentinel) =>
        TrySetAsync(sentinel, "rename-command", "SLAVEOF", "SLAVEOF", "quorum", specification.Quorum);

    /// <summary>Keeps the sentinels from considering the master down. Returns whether too few of them remain to reach the quorum.</summary>
    public async Task<bool> TryHoldAsync()
    {
        var held = await Task.WhenAll(nodes.Sentinels.Select(one => TrySetAsync(one, "down-after-milliseconds", HandoverMilliseconds)))
            .ConfigureAwait(false);
        return held.Count(isHeld => !isHeld) < specification.Quorum;
    }

    /// <summary>Releases the held sentinels, and unmutes those that aren't in a failover, where they could promote a replica.</summary>
    public Task RestoreAsync(IEnumerable<SentinelReport> reports) => Task.WhenAll(reports.Select(async report =>
    {
        if (report is { Master.IsMuted: true, IsFailingOver: false })
        {
            await TryUnmuteAsync(report.Endpoint).ConfigureAwait(false);
        }

        if (report.Master is { } master && (master.IsHeld || master.Number("down-after-milliseconds") == HandoverMilliseconds))
        {
            await TrySetAsync(report.Endpoint, "down-after-milliseconds", (long)specification.DownAfter.TotalMilliseconds)
                .ConfigureAwait(false);
        }
    }));

    /// <summary>Sets the interval at which all sentinels send INFO. Versions before Redis 7 keep their default.</summary>
    public Task SetInfoPeriodAsync(int milliseconds) => Task.WhenAll(nodes.Sentinels.Select(sentinel =>
        nodes.TrySendAsync(sentinel, RedisCommand.Create("SENTINEL", "DEBUG", "info-period", milliseconds), CancellationToken.None)));

    /// <summary>Makes a sentinel forget all replicas and other sentinels. It rediscovers the running ones within seconds.</summary>
    public Task ResetAsync(RedisEndpoint sentinel, CancellationToken cancellationToken) =>
        nodes.RunAsync(sentinel, RedisCommand.Create("SENTINEL", "RESET", specification.ServiceName), cancellationToken);

    private bool HasSettings(SentinelInstance master) =>
        master.Quorum == specification.Quorum
        && master.Number("down-after-milliseconds") == (long)specification.DownAfter.TotalMilliseconds
        && master.Number("failover-timeout") == (long)specification.FailoverTimeout.TotalMilliseconds;

    private RedisArgument[] Settings()
    {
        RedisArgument[] settings =
        [
            "SET",
            specification.ServiceName,
            "quorum",
            specification.Quorum,
            "down-after-milliseconds",
            (long)specification.DownAfter.TotalMilliseconds,
            "failover-timeout",
            (long)specification.FailoverTimeout.TotalMilliseconds,
        ];
        return specification.Password is { } password ? [.. settings, "auth-pass", password] : settings;
    }

    /// <summary>
    /// Runs SENTINEL RESET if the sentinel remembers failed sentinels or replicas that are no longer in the topology. Stale sentinels would
    /// otherwise count toward the majority. Live instances are rediscovered within seconds.
    /// </summary>
    private async Task ResetIfStaleAsync(RedisEndpoint sentinel, CancellationToken cancellationToken)
    {
        var report = await ReadAsync(sentinel, cancellationToken).ConfigureAwait(false);
        var stale = report.Sentinels.Where(other => other.IsDown && !nodes.Sentinels.Contains(other.Endpoint))
            .Concat(report.Replicas.Where(replica => replica.IsDown && !nodes.DataNodes.Contains(replica.Endpoint)));
        if (stale.Any())
        {
            await ResetAsync(sentinel, cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task<bool> TrySetAsync(RedisEndpoint sentinel, params RedisArgument[] settings) => await nodes.TrySendAsync(
        sentinel, RedisCommand.Create("SENTINEL", ["SET", specification.ServiceName, .. settings]), CancellationToken.None)
        .ConfigureAwait(false) is not null;
}
