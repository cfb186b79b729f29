namespace RedisTopologies.Testing.Exploring.Search;

/// <summary>Detects that an actor keeps repeating a command whose result can't have changed, as it does when it waits for a lock.</summary>
/// <remarks>Such an actor waits for the others. Otherwise, every additional attempt would be another order to explore.</remarks>
internal sealed class PollingDetector
{
    /// <summary>The number of times that a command is explored before its actor has to wait.</summary>
    public const int MaxAttempts = 5;

    private readonly List<(int Actor, string Command, Footprint Footprint)> _attempts = [];

    public bool IsPolling(int actor, string command) =>
        _attempts.Count(attempt => attempt.Actor == actor && attempt.Command == command) >= MaxAttempts;

    public void Record(int actor, string command, Footprint footprint)
    {
        _attempts.RemoveAll(attempt => attempt.Footprint.ConflictsWith(footprint, string.Equals));
        if (footprint is { Writes.Count: 0, Reads.Count: > 0, IsGlobal: false } && !IsPolling(actor, command))
        {
            _attempts.Add((actor, command, footprint));
        }
    }
}
