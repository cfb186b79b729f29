namespace RaftNode.Server.Sessions;

/// <summary>The last entry of the group's log that a client's replies depend on. Its last write is in that entry or before it.</summary>
internal sealed class AgreedEntry
{
    public long Index { get; set; }
}
