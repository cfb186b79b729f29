using RaftNode.Store.Numbers;
using RaftNode.Store.Packed;

namespace RaftNode.Store.Values;

/// <summary>
/// Represents a small sorted set in the Redis listpack encoding, in which members are sorted and each member is followed by its score.
/// </summary>
/// <remarks>Methods that modify the listpack can reallocate it, so callers must use the returned instance.</remarks>
internal readonly record struct PackedZset(Listpack Members)
{
    public int Count => Members.Count / 2;

    /// <summary>Returns the offset of a member, or -1 if the member doesn't exist.</summary>
    public int Find(ReadOnlySpan<byte> member) => Members.Find(member, step: 2);

    /// <summary>Returns the offset that follows a member and its score.</summary>
    public int Next(int offset) => Members.Next(Members.Next(offset));

    /// <summary>Returns the offset of the previous member. The given offset must not be that of the first member.</summary>
    public int Previous(int offset) => Members.Previous(Members.Previous(offset));

    /// <summary>Returns the score of the member at the given offset.</summary>
    public double ScoreAt(int offset)
    {
        var element = Members[Members.Next(offset)];
        return element.IsNumber ? element.Number : DoubleText.Parse(element.Text(default));
    }

    /// <summary>Inserts a new member in sorted order. The member must not already exist.</summary>
    public PackedZset Add(ReadOnlySpan<byte> member, double score)
    {
        var offset = Listpack.First;
        while (offset < Members.End && ComesBefore(offset, score, member))
        {
            offset = Next(offset);
        }

        return Insert(offset, member, score);
    }

    /// <summary>Appends a member, which must sort after all existing members.</summary>
    public PackedZset Append(ReadOnlySpan<byte> member, double score) => Insert(Members.End, member, score);

    /// <summary>Removes <paramref name="count"/> members and their scores, starting at the given offset.</summary>
    public PackedZset Remove(int offset, int count = 1) => new(Members.Remove(offset, 2 * count));

    /// <summary>Returns the zero-based rank of the member at the given offset.</summary>
    public int GetRank(int offset)
    {
        var rank = 0;
        for (var before = Listpack.First; before < offset; before = Next(before))
        {
            rank++;
        }

        return rank;
    }

    /// <summary>Returns the number of members whose score is less than, or optionally equal to, the given score.</summary>
    public int CountBelow(double score, bool orEqual)
    {
        var offset = Listpack.First;
        while (offset < Members.End && (orEqual ? ScoreAt(offset) <= score : ScoreAt(offset) < score))
        {
            offset = Next(offset);
        }

        return GetRank(offset);
    }

    /// <summary>
    /// Returns the number of members that are lexicographically less than, or optionally equal to, the given member. All scores must be
    /// equal.
    /// </summary>
    public int CountBelow(ReadOnlySpan<byte> member, bool orEqual)
    {
        var offset = Listpack.First;
        while (offset < Members.End && Compare(offset, member) is var order && (order < 0 || (orEqual && order == 0)))
        {
            offset = Next(offset);
        }

        return GetRank(offset);
    }

    /// <summary>Returns the offset of the member with the given rank.</summary>
    public int At(int rank) => Members.Seek(2L * rank);

    private PackedZset Insert(int offset, ReadOnlySpan<byte> member, double score)
    {
        Span<byte> text = stackalloc byte[DoubleText.MaxBytes];
        text = text[..DoubleText.FormatPacked(score, text)];
        return new PackedZset(Members.Insert(offset, text).Insert(offset, member));
    }

    private bool ComesBefore(int offset, double score, ReadOnlySpan<byte> member)
    {
        var other = ScoreAt(offset);
        return other < score || (other == score && Compare(offset, member) < 0);
    }

    /// <summary>
    /// Lexicographically compares the member at an offset with another member. Returns a negative value if the stored member sorts first.
    /// </summary>
    private int Compare(int offset, ReadOnlySpan<byte> member)
    {
        Span<byte> scratch = stackalloc byte[PackedElement.ScratchBytes];
        return Members[offset].Text(scratch).SequenceCompareTo(member);
    }
}
