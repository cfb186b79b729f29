using RaftNode.Store.Packed;
using RaftNode.Store.Tables;
using RaftNode.Store.Values;

namespace RaftNode.Persistence.Rdb;

/// <summary>
/// Validates the listpacks of loaded hashes and sorted sets. The elements must form pairs, names must be unique, and scores must be
/// numbers.
/// </summary>
internal static class LoadedPairs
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
    public static RankedSet MembersOf(Listpack pairs)
    {
        var members = new RankedSet();
        Span<byte> scratch = stackalloc byte[PackedElement.ScratchBytes];
        for (var place = Listpack.First; place < pairs.End;)
        {
            var next = pairs.Next(place);
            LoadedScore.TryRead(pairs[next], out var score);
            members.Add(pairs[place].Text(scratch), score);
            place = pairs.Next(next);
        }

        return members;
    }

    private static void Check(Listpack pairs, RdbReader reader, bool hasScores)
    {
        var problem = pairs.Count % 2 != 0
            ? "A hash or sorted set listpack has an odd number of elements"
            : hasScores && !AreScores(pairs)
                ? "A sorted set has a score that is not a number"
                : !AreDifferent(pairs)
                    ? "A hash or sorted set has a duplicate field or member"
                    : null;
        if (problem is not null)
        {
            throw reader.Problem(problem);
        }
    }

    private static bool AreScores(Listpack pairs)
    {
        for (var place = Listpack.First; place < pairs.End;)
        {
            var next = pairs.Next(place);
            if (!LoadedScore.TryRead(pairs[next], out _))
            {
                return false;
            }

            place = pairs.Next(next);
        }

        return true;
    }

    /// <summary>
    /// Determines whether all names in the listpack are unique. Compares hash codes first, and compares the names themselves only on a
    /// collision or for a large listpack.
    /// </summary>
    private static bool AreDifferent(Listpack pairs)
    {
        var count = pairs.Count / 2;
        if (count > MaxComparedNames)
        {
            return AreSurelyDifferent(pairs);
        }

        Span<ulong> hashes = stackalloc ulong[count];
        Span<byte> scratch = stackalloc byte[PackedElement.ScratchBytes];
        var place = Listpack.First;
        for (var i = 0; i < count; i++)
        {
            var hash = SipHash.Of(pairs[place].Text(scratch));
            if (hashes[..i].Contains(hash))
            {
                return AreSurelyDifferent(pairs);
            }

            hashes[i] = hash;
            place = pairs.Next(pairs.Next(place));
        }

        return true;
    }

    private static bool AreSurelyDifferent(Listpack pairs)
    {
        var names = new MemberTable();
        Span<byte> scratch = stackalloc byte[PackedElement.ScratchBytes];
        var areDifferent = true;
        for (var place = Listpack.First; place < pairs.End && areDifferent; place = pairs.Next(pairs.Next(place)))
        {
            areDifferent = names.Add(pairs[place].Text(scratch));
        }

        names.Free();
        return areDifferent;
    }
}
