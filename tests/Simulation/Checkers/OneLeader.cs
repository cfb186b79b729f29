namespace Simulation.Checkers;

/// <summary>Checks invariant I3 (Election Safety): each term has at most one leader.</summary>
internal sealed class OneLeader
{
    private readonly Dictionary<long, ulong> _leaders = [];

    /// <summary>Gets the number of terms in which a leader was elected.</summary>
    public int Elections => _leaders.Count;

    public void Leads(long term, ulong member)
    {
        if (!_leaders.TryAdd(term, member) && _leaders[term] != member)
        {
            throw new ViolationException("I3", $"nodes {_leaders[term]} and {member} are both leaders in term {term}");
        }
    }
}
