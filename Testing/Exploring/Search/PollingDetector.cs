namespace RedisTopologies.Testing.Exploring.Search;

/// <summary>Detects that an actor keeps repeating a command whose result can't have changed, as it does when it waits for a lock.</summary>
/// <remarks>Such an actor waits for the others. Otherwise, every additional attempt would be another order to explore.</remarks>
internal sealed class PollingDetector
{
    /// <summary>The number of times that a command is explored before its actor has to wait.</summary>
    public const int MaxAttempts = 5;

    private readonly List<(int Actor, string Command, Footprint Footprint)> _attempts = [];
    private readonly Dictionary<int, string> _lastCommands = [];

    /// <summary>Determines whether an actor has made enough attempts that it may be polling.</summary>
    public bool HasRepeats(int actor) => _attempts.Count(attempt => attempt.Actor == actor) >= MaxAttempts;

    /// <summary>Determines whether an actor has to wait.</summary>
    /// <param name="actor">The actor.</param>
    /// <param name="next">The actor's next command, or null if it's unknown. The last command must then have exceeded the limit.</param>
    public bool IsPolling(int actor, string? next) =>
        next is null ? Count(actor, _lastCommands.GetValueOrDefault(actor)) > MaxAttempts : Count(actor, next) >= MaxAttempts;

    /// <summary>Returns the names of the keys that an actor is polling.</summary>
    public IEnumerable<string> GetKeys(int actor) =>
        _attempts.Where(attempt => attempt.Actor == actor && IsPolling(actor, attempt.Command)).SelectMany(one => one.Footprint.Reads);

    public void Record(int actor, string command, Footprint footprint)
    {
        Invalidate(footprint);
        _lastCommands[actor] = command;
        if (footprint is { Writes.Count: 0, Reads.Count: > 0, IsGlobal: false } && Count(actor, command) <= MaxAttempts)
        {
            _attempts.Add((actor, command, footprint));
        }
    }

    /// <summary>Discards the attempts whose result may differ after a change.</summary>
    public void Invalidate(Footprint change) => _attempts.RemoveAll(attempt => attempt.Footprint.ConflictsWith(change, string.Equals));

    private int Count(int actor, string? command) => _attempts.Count(attempt => attempt.Actor == actor && attempt.Command == command);
}
