namespace Simulation.Checkers;

/// <summary>Checks invariant I3 (Election Safety): each term has at most one leader.</summary>
internal sealed class ElectionSafety
{
    private readonly Dictionary<long, ulong> _leaders = [];

    /// <summary>Gets the number of terms in which a leader was elected.</summary>
    public int Elections => _leaders.Count;

    public void OnElected(long term, ulong nodeId)
    {
        if (!_leaders.TryAdd(term, nodeId) && _leaders[term] != nodeId)
        {
            throw new ViolationException("I3", $"nodes {_leaders[term]} and {nodeId} are both leaders in term {term}");
        }
    }
}
