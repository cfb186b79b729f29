using RaftNode.Commands;

namespace RaftNode.Acl;

/// <summary>A rule such as <c>~app:*</c> or <c>%R~shared:*</c>.</summary>
internal sealed record KeyPattern(byte[] Glob, bool Reads, bool Writes)
{
    private const KeyUse Writing = KeyUse.Insert | KeyUse.Update | KeyUse.Delete;

    public bool MatchesAll => Glob is [(byte)'*'];

    public bool Grants(KeyUse use) => (Reads || (use & KeyUse.Access) == KeyUse.Usual) && (Writes || (use & Writing) == KeyUse.Usual);

    /// <summary>Never returns <c>~*</c>, after which no other pattern could be read back.</summary>
    public override string ToString() => (!Writes ? "%R~" : !Reads ? "%W~" : MatchesAll ? "%RW~" : "~") + AclText.Decode(Glob);
}
