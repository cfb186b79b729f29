namespace RedisTopologies.Testing.Exploring.Running;

/// <summary>Specifies what a run didn't check.</summary>
internal enum GapKind
{
    /// <summary>An actor was still waiting when the race ended.</summary>
    AbandonedActor,

    /// <summary>An actor stalled, and then resumed without a step of another actor.</summary>
    RealDelay,

    /// <summary>An actor's background work resumed after the race.</summary>
    DelayedWork,

    /// <summary>An actor waited for a virtual timer that belongs to no actor.</summary>
    SetupTimer,

    /// <summary>One of several polling actors continued although no data had changed.</summary>
    PollingRivals,

    /// <summary>An actor's commands held up another actor on a shared connection.</summary>
    FixedOrder,

    /// <summary>A key had an expiration, but the fault wasn't enabled.</summary>
    ExpirationOff,

    /// <summary>A key's TTL exceeded <see cref="ExplorerOptions.MaxPause"/>.</summary>
    LongTtl,

    /// <summary>A key without an expiration had no counterpart in the serial runs.</summary>
    UnknownKey,

    /// <summary>A key lost its expiration, which may be intended.</summary>
    RemovedTtl,

    /// <summary>A polling actor had to wait for the others.</summary>
    Polling,

    /// <summary>The clock jumped forward while an actor was polling.</summary>
    SkippedPolls,

    /// <summary>A delay hadn't elapsed when the race ended.</summary>
    PendingTimer,

    /// <summary>A virtual timer that belongs to no actor was pending when the race ended.</summary>
    BackgroundTimer,

    /// <summary>An actor had a virtual timeout while its command was waiting.</summary>
    Timeout,
}

/// <summary>Describes something that a run didn't check.</summary>
/// <param name="Kind">The kind of gap.</param>
/// <param name="Subject">The name of the actor or the key.</param>
internal readonly record struct Gap(GapKind Kind, string Subject);
