namespace Simulation.Mutants;

/// <summary>Specifies a bug to inject into the caching clients. <see cref="CacheMutants"/> describes each bug.</summary>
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
