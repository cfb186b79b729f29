namespace Simulation.Tests.Failover;

/// <summary>The rules of the protocol in docs/design/failover.md, and the exceptions to its promise that go beyond Redis's own.</summary>
[Flags]
public enum Rules : long
{
    None = 0,

    // Every topology.
    StartClosed = 1L << 0,
    ProveThenOpen = 1L << 1,
    SaveDataFirst = 1L << 2, // A record is saved only after the first rewrite of the AOF.
    CatchUpFirst = 1L << 3, // A replica adopts an epoch only when it has reached the offset in its primary's record.
    HearFromAll = 1L << 4,
    ChooseByRecord = 1L << 5,
    RankByConfirmedEpoch = 1L << 6, // An unconfirmed epoch names a primary, but doesn't make a copy newer.
    IncreasingEpochs = 1L << 7, // A new epoch is higher than all earlier ones, including those of unreachable nodes.
    DeclareThenCheck = 1L << 8,
    DetachCandidate = 1L << 9, // A candidate stops replicating before it checks.
    HandOverAtomically = 1L << 10,
    NameSuccessor = 1L << 11, // A node that sees a new primary saves an unconfirmed record that names it.
    SettleHandover = 1L << 12, // After a failed FAILOVER, a primary keeps its intent until the successor replies as a replica.
    StepDown = 1L << 13, // A primary becomes a replica when it learns that it was replaced.
    CloseBeforeStopping = 1L << 14,
    LeaveNotice = 1L << 15,
    PauseBeforeLeaving = 1L << 16, // A primary pauses writes before it leaves a notice.
    CloseReplicasOnStop = 1L << 17, // The notice also closes the replicas that are reachable.

    // Sentinel.
    RejectSlaveOf = 1L << 18,
    OpenWhenHealthy = 1L << 19, // A replica accepts SLAVEOF only after the sentinels report its primary as healthy.
    AwaitLeader = 1L << 20, // No replica opens, and no primary resumes early, while a sentinel is leading a failover.
    CloseOtherReplicas = 1L << 21, // A candidate closes the other replicas.
    HoldBeforeResuming = 1L << 22, // A candidate holds the sentinels.
    HoldBeforeHandover = 1L << 23, // A primary holds the sentinels before it runs FAILOVER.
    MuteSentinel = 1L << 24,
    Announce = 1L << 25,
    AnnounceFirst = 1L << 26, // A candidate announces itself before it promotes itself.
    AnnounceOnce = 1L << 27, // A primary announces itself only if the configuration hasn't changed since its promotion.
    AskBeforeClaiming = 1L << 28, // A promoted node claims an epoch only if the sentinels haven't superseded its promotion.
    FollowNamedOnly = 1L << 29, // A node follows a primary that hasn't claimed an epoch only if the sentinels name it.

    // Cluster.
    AuthenticateByName = 1L << 30,
    ConfirmOwnership = 1L << 31, // A restarted primary rejects writes until it knows that it wasn't replaced.
    CloseBeforeResuming = 1L << 32, // A restarted primary forbids its replicas to start an election.
    TakeOver = 1L << 33, // A primary whose copy isn't whole yields to the best copy.
    NoFailoverByDefault = 1L << 34,
    PauseUntilDemoted = 1L << 35,

    // Exceptions.
    ExcuseUnrecordedWrites = 1L << 36, // The primary's copy is damaged, and neither a record nor an eligible replica vouches for a write.
    ExcuseUnreachableReplicas = 1L << 37, // A stopping primary can neither close a partitioned replica nor prevent its promotion.
    ExcuseUnannouncedWrites = 1L << 38, // A node that the sentinels don't name yet acknowledges a write, outside a completed handover.

    All = (1L << 39) - 1,
}
