using RaftNode.Server.Sessions;

namespace RaftNode.Server.Memory;

/// <summary>Limits how many clients may buffer more than their share of memory at the same time.</summary>
/// <remarks>
/// A client that sends a whole pipeline before it reads can only finish if the server buffers that pipeline. Such clients take turns,
/// so the total stays bounded however many there are.
/// </remarks>
internal sealed class PipelinePermits(MemoryBudget budget)
{
    /// <summary>The time, in milliseconds, after which an inactive client is considered stalled.</summary>
    private const long StallMilliseconds = 10_000;

    private static readonly Predicate<Session> IsDone =
        session => session.IsClosed || session.OutputBytes + session.Reader.UnreadBytes <= MemoryBudget.MinClientBytes;

    private readonly List<Session> _holders = [];
    private readonly List<Session> _waiting = [];

    /// <summary>Gets a value indicating whether any client holds a permit or is waiting for one.</summary>
    public bool IsInUse => _holders.Count + _waiting.Count > 0;

    /// <summary>
    /// Tries to acquire a permit for a client. If no permit is available, queues the client for <see cref="GrantNext"/> and returns false.
    /// </summary>
    public bool TryAcquire(Session session)
    {
        if (_holders.Contains(session))
        {
            return true;
        }

        if (_waiting.Count == 0 && _holders.Count < budget.LargePipelines)
        {
            _holders.Add(session);
            return true;
        }

        if (!_waiting.Contains(session))
        {
            _waiting.Add(session);
        }

        return false;
    }

    /// <summary>Reclaims the permits of clients that have finished, and grants one to the client that has waited longest.</summary>
    /// <returns>The client that got a permit, or null.</returns>
    public Session? GrantNext()
    {
        _holders.RemoveAll(IsDone);
        _waiting.RemoveAll(IsDone);
        if (_waiting.Count == 0 || _holders.Count >= budget.LargePipelines)
        {
            return null;
        }

        _holders.Add(_waiting[0]);
        _waiting.RemoveAt(0);
        return _holders[^1];
    }

    /// <summary>
    /// Returns a stalled permit holder if a client that is waiting for a permit has also stalled. Otherwise, returns null.
    /// </summary>
    /// <param name="now">The current Unix time, in milliseconds.</param>
    public Session? FindStalledHolder(long now)
    {
        return _waiting.Exists(IsStalled) ? _holders.Find(IsStalled) : null;

        bool IsStalled(Session session) => now - session.ActiveAt > StallMilliseconds;
    }
}
