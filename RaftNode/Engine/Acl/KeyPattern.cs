using RaftNode.Commands;

namespace RaftNode.Acl;

/// <summary>Represents an ACL key pattern, such as <c>~app:*</c> or <c>%R~shared:*</c>.</summary>
internal sealed record KeyPattern(byte[] Glob, bool Reads, bool Writes)
{
    private const KeyUse WriteUses = KeyUse.Insert | KeyUse.Update | KeyUse.Delete;

    public bool MatchesAll => Glob is [(byte)'*'];

    public bool Grants(KeyUse use) => (Reads || (use & KeyUse.Access) == KeyUse.Default) && (Writes || (use & WriteUses) == KeyUse.Default);

    /// <summary>
    /// Formats the pattern as an ACL rule. A read-write <c>*</c> pattern is written as <c>%RW~*</c>, because the parser rejects any pattern
    /// that follows <c>~*</c>.
    /// </summary>
    public override string ToString() => (!Writes ? "%R~" : !Reads ? "%W~" : MatchesAll ? "%RW~" : "~") + AclText.Decode(Glob);
}
