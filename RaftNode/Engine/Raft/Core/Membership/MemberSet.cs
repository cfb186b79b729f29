using System.Collections.Immutable;

namespace RaftNode.Raft.Core.Membership;

/// <summary>Represents the immutable membership of a Raft group at one log position, including the IDs of removed nodes.</summary>
internal sealed class MemberSet : IEquatable<MemberSet>
{
    /// <summary>The maximum number of nodes in a group. The limit also bounds the size of stack-allocated buffers.</summary>
    public const int MaxMembers = 64;

    /// <summary>
    /// The maximum number of removed node IDs. Each ID adds eight bytes to every membership entry. The limit allows one node replacement
    /// per day for more than 40 years.
    /// </summary>
    public const int MaxRetired = 16 * 1024;

    private MemberSet(ImmutableArray<Member> members, ImmutableArray<ulong> retired)
    {
        Members = members;
        Retired = retired;
        VoterCount = members.Count(member => member.Role == MemberRole.Voter);
    }

    /// <summary>Gets the empty membership that a joining node starts with.</summary>
    public static MemberSet Empty { get; } = new([], []);

    /// <summary>Gets the nodes in the group, sorted by ID.</summary>
    public ImmutableArray<Member> Members { get; }

    /// <summary>Gets the sorted IDs of removed nodes. These IDs are never reused, so a removed node can't rejoin the group.</summary>
    public ImmutableArray<ulong> Retired { get; }

    /// <summary>Gets the number of voters.</summary>
    public int VoterCount { get; }

    /// <summary>Gets the number of voters that make up a majority.</summary>
    public int Quorum => (VoterCount / 2) + 1;

    /// <summary>Creates a membership from a list of nodes and the IDs of removed nodes.</summary>
    /// <exception cref="ArgumentException">An ID is 0, is duplicated or belongs to a removed node, or there are too many IDs.</exception>
    public static MemberSet Create(IEnumerable<Member> members, IEnumerable<ulong>? retired = null)
    {
        ImmutableArray<Member> ordered = [.. members.OrderBy(member => member.Id)];
        ImmutableArray<ulong> former = [.. (retired ?? []).Order()];
        if (ordered.Length > MaxMembers || former.Length > MaxRetired)
        {
            throw new ArgumentException($"A group can have at most {MaxMembers} nodes and {MaxRetired} removed nodes.", nameof(members));
        }

        if (ordered.Any(member => member.Id == 0) || ordered.DistinctBy(member => member.Id).Count() != ordered.Length)
        {
            throw new ArgumentException("Node IDs must be unique and nonzero.", nameof(members));
        }

        return ordered.Any(member => former.BinarySearch(member.Id) >= 0)
            ? throw new ArgumentException("The ID of a removed node can't be reused.", nameof(members))
            : new MemberSet(ordered, former);
    }

    /// <summary>Returns the node with the specified ID, or null if it isn't in the group.</summary>
    public Member? Find(ulong id)
    {
        foreach (var member in Members)
        {
            if (member.Id == id)
            {
                return member;
            }
        }

        return null;
    }

    public bool Contains(ulong id) => Find(id) is not null;

    public bool IsVoter(ulong id) => Find(id)?.Role == MemberRole.Voter;

    /// <summary>Determines whether the ID belongs to a current or removed node and therefore can't be assigned to a new node.</summary>
    public bool IsTaken(ulong id) => Contains(id) || Retired.BinarySearch(id) >= 0;

    public bool Equals(MemberSet? other) =>
        other is not null && Members.SequenceEqual(other.Members) && Retired.AsSpan().SequenceEqual(other.Retired.AsSpan());

    public override bool Equals(object? obj) => Equals(obj as MemberSet);

    public override int GetHashCode()
    {
        var hash = default(HashCode);
        foreach (var member in Members)
        {
            hash.Add(member);
        }

        return hash.ToHashCode();
    }

    public override string ToString() =>
        string.Join(", ", Members.Select(member => member.Role == MemberRole.Voter ? $"{member.Id}" : $"{member.Id} (learner)"));
}
