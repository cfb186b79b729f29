using System.Collections.Immutable;

namespace RaftNode.Raft.Core.Membership;

/// <summary>The immutable set of members at one position of the log, with the ids of former members.</summary>
internal sealed class MemberSet : IEquatable<MemberSet>
{
    /// <summary>More members would slow every commit and add no safety. The limit also bounds the buffers on the stack.</summary>
    public const int MaxMembers = 64;

    /// <summary>
    /// Each retired id adds eight bytes to every change of members. At one replacement a day, the limit outlasts the machines.
    /// </summary>
    public const int MaxRetired = 16 * 1024;

    private MemberSet(ImmutableArray<Member> members, ImmutableArray<ulong> retired)
    {
        Members = members;
        Retired = retired;
        VoterCount = members.Count(member => member.Role == MemberRole.Voter);
    }

    /// <summary>The empty set, with which a joining member starts.</summary>
    public static MemberSet Empty { get; } = new([], []);

    /// <summary>Ordered by id.</summary>
    public ImmutableArray<Member> Members { get; }

    /// <summary>The ids of former members, ordered: they are never given again, so that a member that was removed stays so.</summary>
    public ImmutableArray<ulong> Retired { get; }

    /// <summary>The number of members that are voters.</summary>
    public int VoterCount { get; }

    /// <summary>The number of voters that have to agree.</summary>
    public int Quorum => (VoterCount / 2) + 1;

    /// <summary>Makes a set.</summary>
    /// <exception cref="ArgumentException">An id is 0, occurs twice or is retired, or there are too many ids.</exception>
    public static MemberSet Of(IEnumerable<Member> members, IEnumerable<ulong>? retired = null)
    {
        ImmutableArray<Member> ordered = [.. members.OrderBy(member => member.Id)];
        ImmutableArray<ulong> former = [.. (retired ?? []).Order()];
        if (ordered.Length > MaxMembers || former.Length > MaxRetired)
        {
            throw new ArgumentException($"a cluster has at most {MaxMembers} members and {MaxRetired} former ones", nameof(members));
        }

        if (ordered.Any(member => member.Id == 0) || ordered.DistinctBy(member => member.Id).Count() != ordered.Length)
        {
            throw new ArgumentException("a member's id must be unique and not 0", nameof(members));
        }

        return ordered.Any(member => former.BinarySearch(member.Id) >= 0)
            ? throw new ArgumentException("the id of a former member is never used again", nameof(members))
            : new MemberSet(ordered, former);
    }

    /// <summary>The member with this id, or null.</summary>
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

    /// <summary>Whether a present or former member has this id, so that a new member cannot get it.</summary>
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
