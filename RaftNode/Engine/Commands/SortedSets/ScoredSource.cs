using RaftNode.Store.Keys;
using RaftNode.Store.Packed;
using RaftNode.Store.Values;

namespace RaftNode.Commands.SortedSets;

/// <summary>A callback that receives a member and its score. The member span is valid only until the set is modified.</summary>
internal delegate void ScoreAction(ReadOnlySpan<byte> member, double score);

/// <summary>
/// An input to a sorted set union, intersection, or difference. The input can be a sorted set, a set (with every score equal to 1), or a
/// missing key.
/// </summary>
internal readonly struct ScoredSource
{
    private const double ScoreInSet = 1;

    private readonly ZsetValue? _zset;
    private readonly SetValue? _set;

    private ScoredSource(ZsetValue? zset, SetValue? set, double weight)
    {
        _zset = zset;
        _set = set;
        Weight = weight;
    }

    /// <summary>The weight by which this input's scores are multiplied.</summary>
    public double Weight { get; }

    public int Count => _zset?.Count ?? _set?.Count ?? 0;

    /// <summary>Looks up a sorted set or set. If the key holds any other type, replies with an error and returns false.</summary>
    public static bool TryFind(CommandContext context, ReadOnlySpan<byte> key, out ScoredSource source)
    {
        var entry = context.Database.Find(key);
        context.Database.CountRead(key, !entry.IsNone);
        var isZset = !entry.IsNone && entry.Type == DataType.SortedSet;
        var isSet = !entry.IsNone && entry.Type == DataType.Set;
        source = new ScoredSource(
            isZset ? ZsetValue.From(entry, context.State.Objects) : null,
            isSet ? SetValue.From(entry, context.State.Objects) : null,
            weight: 1);
        if (entry.IsNone || isZset || isSet)
        {
            return true;
        }

        context.Fail(Errors.WrongType);
        return false;
    }

    public ScoredSource With(double weight) => new(_zset, _set, weight);

    public bool TryGetScore(ReadOnlySpan<byte> member, out double score)
    {
        score = ScoreInSet;
        if (_zset is not { } zset)
        {
            return _set is { } set && set.Contains(member);
        }

        var place = zset.Find(member);
        score = place.Score;
        return place.IsFound;
    }

    /// <summary>Invokes the callback for the next batch of members. Scores might not be passed to the callback.</summary>
    /// <returns>The cursor for the next call, or 0 if the scan is complete.</returns>
    public ulong Scan(ulong cursor, long count, ElementAction action) =>
        _zset?.Scan(cursor, count, action) ?? _set?.Scan(cursor, count, action) ?? 0;

    /// <summary>Invokes the callback once for each member.</summary>
    public void ForEach(ScoreAction action)
    {
        _set?.ForEach((member, _) => action(member, ScoreInSet));
        if (_zset is not { } zset)
        {
            return;
        }

        Span<byte> scratch = stackalloc byte[PackedElement.ScratchBytes];
        for (var cursor = zset.CreateCursor(); !cursor.IsEnd; cursor.MoveNext())
        {
            action(cursor.Member(scratch), cursor.Score);
        }
    }
}
