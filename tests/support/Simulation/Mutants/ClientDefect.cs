namespace Simulation.Mutants;

/// <summary>Specifies a bug to inject into the caching clients. <see cref="CacheMutants"/> describes each bug.</summary>
internal enum ClientDefect
{
    None,
    FillsFromAnyNode,
    TracksAfterReply,
    StoresInvalidatedReply,
    AcknowledgesFirst,
    CountsFromReply,
    TakesValueFirst,
    ReadsKeysSeparately,
    ClockStopsInSleep,
    KeepsEntries,
    KeepsLease,
    KeepsRequests,
    FillsUnconfirmed,
}
