namespace RaftNode.Tests.Store.Values;

/// <summary>A simple, unoptimized reference model of a sorted set.</summary>
internal sealed class ScoreModel
{
    private readonly Dictionary<string, double> _scores = [];

    public int Count => _scores.Count;

    /// <summary>Gets the members and their scores, sorted by score and then by member.</summary>
    public IReadOnlyList<(string Member, double Score)> Ordered =>
        [.. _scores.OrderBy(pair => pair.Value).ThenBy(pair => pair.Key, StringComparer.Ordinal).Select(pair => (pair.Key, pair.Value))];

    public double? this[string member]
    {
        get => _scores.TryGetValue(member, out var score) ? score : null;
        set => _scores[member] = value!.Value;
    }

    public bool Remove(string member) => _scores.Remove(member);
}
