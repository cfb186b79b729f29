using RaftNode.Store.Packed;
using RaftNode.Store.Tables;
using RaftNode.Store.Values;

namespace RaftNode.Persistence.Rdb;

/// <summary>
/// Validates the listpacks of loaded hashes and sorted sets. The elements must form pairs, names must be unique, and scores must be
/// numbers.
/// </summary>
internal static class ListpackPairs
{
    /// <summary>
    /// The maximum number of names to check for duplicates with a linear search. Larger listpacks are checked with a hash table.
    /// </summary>
    private const int MaxComparedNames = 256;

    /// <summary>Throws if the listpack doesn't consist of field-value pairs with unique fields.</summary>
    public static void CheckHash(Listpack pairs, RdbReader reader) => Check(pairs, reader, hasScores: false);

    /// <summary>Throws if the listpack doesn't consist of member-score pairs with unique members and valid scores.</summary>
    public static void CheckSortedSet(Listpack pairs, RdbReader reader) => Check(pairs, reader, hasScores: true);

    /// <summary>Copies the members and scores of a listpack into a new sorted set. The caller keeps ownership of the listpack.</summary>
    public static RankedSet ToRankedSet(Listpack pairs)
    {
        var members = new RankedSet();
        Span<byte> scratch = stackalloc byte[PackedElement.ScratchBytes];
        for (var offset = Listpack.First; offset < pairs.End;)
        {
            var next = pairs.Next(offset);
            RdbScore.TryRead(pairs[next], out var score);
            members.Add(pairs[offset].Text(scratch), score);
            offset = pairs.Next(next);
        }

        return members;
    }

    private static void Check(Listpack pairs, RdbReader reader, bool hasScores)
    {
        var error = pairs.Count % 2 != 0
            ? "A hash or sorted set listpack has an odd number of elements"
            : hasScores && !HasValidScores(pairs)
                ? "A sorted set has a score that is not a number"
                : !AreNamesUnique(pairs)
                    ? "A hash or sorted set has a duplicate field or member"
                    : null;
        if (error is not null)
        {
            throw reader.Error(error);
        }
    }

    private static bool HasValidScores(Listpack pairs)
    {
        for (var offset = Listpack.First; offset < pairs.End;)
        {
            var next = pairs.Next(offset);
            if (!RdbScore.TryRead(pairs[next], out _))
            {
                return false;
            }

            offset = pairs.Next(next);
        }

        return true;
    }

    /// <summary>
    /// Determines whether all names in the listpack are unique. Compares hash codes first, and compares the names themselves only on a
    /// collision or for a large listpack.
    /// </summary>
    private static bool AreNamesUnique(Listpack pairs)
    {
        var count = pairs.Count / 2;
        if (count > MaxComparedNames)
        {
            return AreNamesUniqueSlow(pairs);
        }

        Span<ulong> hashes = stackalloc ulong[count];
        Span<byte> scratch = stackalloc byte[PackedElement.ScratchBytes];
        var offset = Listpack.First;
        for (var i = 0; i < count; i++)
        {
            var hash = SipHash.Compute(pairs[offset].Text(scratch));
            if (hashes[..i].Contains(hash))
            {
                return AreNamesUniqueSlow(pairs);
            }

            hashes[i] = hash;
            offset = pairs.Next(pairs.Next(offset));
        }

        return true;
    }

    private static bool AreNamesUniqueSlow(Listpack pairs)
    {
        var names = new MemberTable();
        Span<byte> scratch = stackalloc byte[PackedElement.ScratchBytes];
        var areUnique = true;
        for (var offset = Listpack.First; offset < pairs.End && areUnique; offset = pairs.Next(pairs.Next(offset)))
        {
            areUnique = names.Add(pairs[offset].Text(scratch));
        }

        names.Free();
        return areUnique;
    }
}
