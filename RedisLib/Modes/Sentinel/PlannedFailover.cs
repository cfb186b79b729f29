using RedisLib.Administration;
using RedisLib.Administration.Replication;
using RedisLib.Connections;

namespace RedisLib.Modes.Sentinel;

/// <summary>Replaces a running master without losing writes.</summary>
/// <remarks>
/// A muted sentinel selects the replica and waits for its promotion, but only the master's <c>FAILOVER</c> command changes any role. The
/// sentinel then tells its peers and the clients. If it doesn't, the new master is announced on its behalf.
/// </remarks>
internal sealed class PlannedFailover(TopologySpecification specification, AdministeredNodes nodes, SentinelSteps steps)
{
    /// <summary>The interval at which a sentinel polls the replicas during a failover.</summary>
    private const int PollMilliseconds = 1000;

    /// <summary>How long before the sentinel's next poll the roles are swapped. Clients can't find the new master until then.</summary>
    private const int LeadMilliseconds = 100;

    /// <summary>The time that the sentinel has for a step before the failover continues without it. It covers one poll.</summary>
    private static readonly TimeSpan SentinelTimeout = TimeSpan.FromSeconds(1.5);

    /// <summary>The time that the sentinel has to end its failover. It takes longer only if it has stalled and entered TILT mode.</summary>
    private static readonly TimeSpan EndTimeout = TimeSpan.FromSeconds(5);

    private readonly Handover _handover = new(nodes);
    private readonly SentinelHello _hello = new(specification, nodes);

    /// <summary>Promotes a replica, and waits until every node that responds has its new role.</summary>
    /// <param name="leader">The report of the sentinel that leads the failover.</param>
    /// <param name="requested">The replica to promote, or null to choose one.</param>
    /// <param name="healthBefore">The health that the topology must regain.</param>
    /// <param name="cancellationToken">A token to cancel the wait. A promotion that has started is announced first.</param>
    public async Task<FailoverResult> RunAsync(
        SentinelReport leader, RedisEndpoint? requested, TopologyHealth healthBefore, CancellationToken cancellationToken)
    {
        var master = leader.CurrentMaster!.Value;
        var before = await DatasetVersion.ReadAsync(nodes, master, cancellationToken).ConfigureAwait(false);
        var roles = await nodes.ReadRolesAsync(cancellationToken).ConfigureAwait(false);
        var priorities = await nodes.ReadPrioritiesAsync(cancellationToken).ConfigureAwait(false);
        var intent = new PromotionIntent(master, ReplicaPriorities.Choose(roles, priorities, requested), leader.Master!.ConfigEpoch);
        try
        {
            var others = await ReplicaPriorities.PreferAsync(nodes, priorities, intent.NewMaster).ConfigureAwait(false);
            var isLeading = await TryPrepareAsync(leader.Endpoint, intent.NewMaster, others).ConfigureAwait(false);
            await SwapAsync(intent).ConfigureAwait(false);
            await AnnounceAsync(intent, isLeading ? leader.Endpoint : null).ConfigureAwait(false);

            // The next step disconnects clients, and a client ignores this notification while it reconnects.
            await FailoverAnnouncement.PublishAsync(nodes, intent.NewMaster, CancellationToken.None).ConfigureAwait(false);
            await ReconfigureAsync(intent, roles).ConfigureAwait(false);
        }
        finally
        {
            await steps.RestoreAsync(await steps.ReadAsync(CancellationToken.None).ConfigureAwait(false)).ConfigureAwait(false);
            await ReplicaPriorities.RestoreAsync(nodes).ConfigureAwait(false);
        }

        await WaitUntilCompleteAsync(intent, healthBefore, cancellationToken).ConfigureAwait(false);

        // An automatic failover can promote the same replica without waiting for the last writes.
        var isLossless = await before.IsContinuedAsync(nodes, master, cancellationToken).ConfigureAwait(false);
        return new FailoverResult(master, intent.NewMaster, MayHaveLostWrites: !isLossless);
    }

    /// <summary>
    /// Makes a sentinel wait for the promotion of the successor, and returns shortly before its next poll. Returns false if the sentinel
    /// doesn't cooperate, in which case it may still be muted.
    /// </summary>
    private async Task<bool> TryPrepareAsync(RedisEndpoint sentinel, RedisEndpoint successor, IReadOnlyList<RedisEndpoint> others)
    {
        // When a failover starts, the sentinel polls only the replicas whose last reply is older than its interval.
        bool IsCurrent(SentinelInstance replica) => !others.Contains(replica.Endpoint)
            || ReplicaPriorities.HasPenalty(replica.Number("slave-priority")) || replica.Number("info-refresh") > PollMilliseconds;

        var failover = RedisCommand.Create("SENTINEL", "FAILOVER", specification.ServiceName);
        if (await WaitForAsync(sentinel, report => report.Replicas.All(IsCurrent)).ConfigureAwait(false) is null
            || !await steps.TryMuteAsync(sentinel).ConfigureAwait(false)
            || await nodes.TrySendAsync(sentinel, failover, CancellationToken.None).ConfigureAwait(false) is null)
        {
            return false;
        }

        // In this state, the sentinel has already sent its disabled SLAVEOF command, and never repeats it.
        var waiting = await WaitForAsync(sentinel, report => report.Master!.Fields.GetValueOrDefault("failover-state") == "wait_promotion")
            .ConfigureAwait(false);
        if (waiting?.Promoting != successor || !await steps.TryUnmuteAsync(sentinel).ConfigureAwait(false))
        {
            return false;
        }

        return await WaitForAsync(sentinel, report => report.Replicas.Any(replica => replica.Endpoint == successor
            && replica.Number("info-refresh") >= PollMilliseconds - LeadMilliseconds)).ConfigureAwait(false) is not null;
    }

    /// <summary>Polls a sentinel until its report satisfies a condition. Returns null if it fails or takes too long.</summary>
    private async Task<SentinelReport?> WaitForAsync(RedisEndpoint sentinel, Func<SentinelReport, bool> condition)
    {
        var deadline = new Deadline(TimeProvider.System, SentinelTimeout);
        SentinelReport? result = null;
        await AdministeredNodes.PollAsync(
            async token =>
            {
                var report = await steps.ReadAsync(sentinel, token).ConfigureAwait(false);
                result = report.Master is not null && condition(report) ? report : null;
                return result is not null || report.Master is null || deadline.HasPassed ? null : $"{sentinel} is not ready";
            },
            AdministeredNodes.FailoverTimeout,
            "failover",
            CancellationToken.None).ConfigureAwait(false);
        return result;
    }

    /// <summary>Swaps the roles of the master and its successor.</summary>
    /// <remarks>
    /// A master that pauses writes also blocks the sentinels' hello messages and the pings behind them, so they soon consider it down. A
    /// lagging replica gets more time only while a majority of the sentinels are prevented from doing so.
    /// </remarks>
    private async Task SwapAsync(PromotionIntent intent)
    {
        var limit = TimeSpan.FromTicks(Math.Min(specification.DownAfter.Ticks / 2, Handover.CatchUpTimeout.Ticks));
        if (!await _handover.TryRunAsync(intent, limit).ConfigureAwait(false)
            && !(await steps.TryHoldAsync().ConfigureAwait(false)
                && await _handover.TryRunAsync(intent, 2 * Handover.CatchUpTimeout).ConfigureAwait(false)))
        {
            throw new RedisAdministrationException($"{intent.NewMaster} didn't catch up, so {intent.OldMaster} is still the primary.");
        }
    }

    /// <summary>Waits until no sentinel names the old master, and announces the new one if the leading sentinel doesn't.</summary>
    private Task AnnounceAsync(PromotionIntent intent, RedisEndpoint? leader)
    {
        var deadline = new Deadline(TimeProvider.System, SentinelTimeout);
        bool IsOutdated(SentinelReport report) => report.CurrentMaster == intent.OldMaster;

        return AdministeredNodes.PollAsync(
            async token =>
            {
                var reports = await steps.ReadAsync(token).ConfigureAwait(false);
                if (deadline.HasPassed || !Array.Exists(reports, report => report.Endpoint == leader && report.IsFailingOver))
                {
                    await AnnounceAsync(intent, reports, IsOutdated).ConfigureAwait(false);
                }

                return Array.Exists(reports, IsOutdated) || Array.TrueForAll(reports, report => report.Master is null)
                    ? $"the sentinels don't report {intent.NewMaster} as the primary yet"
                    : null;
            },
            AdministeredNodes.FailoverTimeout,
            $"failover from {intent.OldMaster}",
            CancellationToken.None);
    }

    /// <summary>Sends the new master's address to the sentinels that match <paramref name="isOutdated"/>.</summary>
    /// <exception cref="RedisAdministrationException">The sentinels have started another failover.</exception>
    private Task<bool> AnnounceAsync(PromotionIntent intent, SentinelReport[] reports, Func<SentinelReport, bool> isOutdated) =>
        SentinelFailover.IsOvertaken(intent, reports)
            ? throw new RedisAdministrationException(
                $"{intent.NewMaster} was promoted, but the sentinels then started another failover, so writes may have been lost.")
            : _hello.AnnounceAsync(intent.NewMaster, reports, isOutdated);

    /// <summary>
    /// Does what a sentinel does when it changes a role: saves the role, and disconnects the old master's clients so that they look for the
    /// new one. The other replicas are repointed too, because the leading sentinel may have failed.
    /// </summary>
    private async Task ReconfigureAsync(PromotionIntent intent, DataNodeReport[] roles)
    {
        var (old, promoted, _) = intent;
        await Task.WhenAll(
            nodes.SaveConfigurationAsync(promoted, CancellationToken.None),
            nodes.SaveConfigurationAsync(old, CancellationToken.None),
            new ReplicaRepointing(nodes).RepointAsync(roles.Where(one => one.Role?.Master == old && one.Endpoint != promoted), promoted))
            .ConfigureAwait(false);
        foreach (var type in (string[])["normal", "pubsub"])
        {
            await nodes.TrySendAsync(old, RedisCommand.Create("CLIENT", "KILL", "TYPE", type), CancellationToken.None)
                .ConfigureAwait(false);
        }
    }

    private Task WaitUntilCompleteAsync(PromotionIntent intent, TopologyHealth healthBefore, CancellationToken cancellationToken)
    {
        var deadline = new Deadline(TimeProvider.System, EndTimeout);
        return AdministeredNodes.PollAsync(
            async token =>
            {
                var reports = await steps.ReadAsync(token).ConfigureAwait(false);
                await AnnounceAsync(
                    intent, reports, report => report.Master!.Endpoint == intent.OldMaster && (deadline.HasPassed || !report.IsFailingOver))
                    .ConfigureAwait(false);
                await steps.RestoreAsync(reports).ConfigureAwait(false);

                // The failover doesn't depend on any one sentinel, so it's complete even if one has failed in the meantime.
                var health = Array.Exists(reports, report => report.Master is null) ? TopologyHealth.Unhealthy : healthBefore;
                var roles = await nodes.ReadRolesAsync(token).ConfigureAwait(false);
                return SentinelFailover.GetPendingReason(intent.OldMaster, health, roles, reports);
            },
            AdministeredNodes.FailoverTimeout,
            $"failover from {intent.OldMaster}",
            cancellationToken);
    }
}
