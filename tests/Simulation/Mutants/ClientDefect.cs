namespace Simulation.Mutants;

/// <summary>The rule that the caching clients of a life break. <see cref="CacheMutants"/> describes each.</summary>
internal enum ClientDefect
{
    None,
    FillsAtAnyMember,
    TracksAfterReply,
    StoresOvertakenReply,
    AcknowledgesFirst,
    CountsFromReply,
    TakesValueFirst,
    ReadsKeysApart,
    ClockStopsInSleep,
    KeepsEntries,
    KeepsLease,
    KeepsRequests,
    FillsUnconfirmed,
}
