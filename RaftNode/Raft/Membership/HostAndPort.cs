namespace RaftNode.Raft.Membership;

/// <summary>The address of a listener.</summary>
/// <param name="Host">A name or an address.</param>
/// <param name="Port">A TCP port.</param>
internal readonly record struct HostAndPort(string Host, int Port)
{
    public override string ToString() => Host.Contains(':', StringComparison.Ordinal) ? $"[{Host}]:{Port}" : $"{Host}:{Port}";
}
