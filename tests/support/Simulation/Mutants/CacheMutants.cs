using RaftNode.Raft.Core;

namespace Simulation.Mutants;

/// <summary>
/// Defines mutants that each break one rule in docs/design/near-cache.md. Rule 3 has no mutant because it is only an optimization.
/// </summary>
internal static class CacheMutants
{
    public static IReadOnlyList<(string Name, Func<Mutant> Make)> List { get; } =
    [
        ("cache 1: a follower's reply is stored", Of(ClientDefect.FillsFromAnyNode)),
        ("cache 1: a key is tracked only after its reply", Of(ClientDefect.TracksAfterReply)),
        ("cache 2: a reply is stored after its invalidation", Of(ClientDefect.StoresInvalidatedReply)),
        ("cache 4: a write is answered before caches have let go", () => new EarlyRelease.OfWrites()),
        ("cache 4: a read is answered before caches have let go", () => new EarlyRelease.OfCommands("GET", "LRANGE", "XRANGE")),
        ("cache 4: WATCH is answered before caches have let go", () => new EarlyRelease.OfCommands("WATCH")),
        ("cache 4: followers learn of a commit before caches have let go", () => new EarlyRelease.ToFollowers()),
        ("cache 4: reads of other keys overtake the log", () => new EarlyRelease.OfOtherKeys()),
        ("cache 4: the writer's own cache is not told", () => new TrackingMutant.NoLoop()),
        ("cache 5: the acknowledgement comes before the removal", Of(ClientDefect.AcknowledgesFirst)),
        ("cache 6: a lease counts from its reply", Of(ClientDefect.CountsFromReply)),
        ("cache 6: a lease has no margin for slow clocks", Of(new NoMargin())),
        ("cache 6: a lease outlasts the leader's", Of(new OverlongLeases())),
        ("cache 6: a lease is renewed without an acknowledgement", Of(new FreeRenewals())),
        ("cache 7: the value is taken before the look at the clock", Of(ClientDefect.TakesValueFirst)),
        ("cache 7: two keys are read at two moments", Of(ClientDefect.ReadsKeysSeparately)),
        ("cache 8: the lead is handed over during a lease", Of(new EarlyTransfers())),
        ("cache 8: leases are given after an aborted transfer", Of(new ForgottenTransfers())),
        ("cache 9: an expired key is not invalidated", () => new TrackingMutant.SilentExpiry()),
        ("cache 10: the clock stops while the machine sleeps", Of(ClientDefect.ClockStopsInSleep)),
        ("cache 11: a lease ends with its connection", () => new TrackingMutant.LeaseEndsAtLoss()),
        ("cache 11: reads are not tracked after the loss", () => new TrackingMutant.TrackingEndsAtLoss()),
        ("cache 11: a new connection keeps the entries", Of(ClientDefect.KeepsEntries)),
        ("cache 11: a new connection keeps the lease", Of(ClientDefect.KeepsLease)),
        ("cache 11: a new connection stores replies of the old one", Of(ClientDefect.KeepsRequests)),
        ("cache 11: replies are stored before the cache is confirmed", Of(ClientDefect.FillsUnconfirmed)),
        ("cache 12: a key that leaves a full table is not waited for", () => new TrackingMutant.UnawaitedOverflow()),
    ];

    private static Func<Mutant> Of(ClientDefect defect) => () => new Mutant { ClientDefect = defect };

    private static Func<Mutant> Of(LeaseRules rules) => () => new Mutant { Leases = rules };

    private sealed class NoMargin : LeaseRules
    {
        public override TimeSpan GetClientDuration(TimeSpan duration) => duration;
    }

    private sealed class OverlongLeases : LeaseRules
    {
        public override TimeSpan GetLeaseDuration(TimeSpan requested, TimeSpan ownLease) => requested;
    }

    private sealed class FreeRenewals : LeaseRules
    {
        public override bool CanRenew(long unacknowledged) => true;
    }

    private sealed class EarlyTransfers : LeaseRules
    {
        public override bool CanStepDown(bool hasClientLease) => true;
    }

    private sealed class ForgottenTransfers : LeaseRules
    {
        public override bool CanGrantLease(bool hasSentTimeoutNow) => true;
    }
}
