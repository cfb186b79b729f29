namespace RaftNode.Server.Features.Clients;

/// <summary>The options that a client sets with CLIENT and that no other feature reads.</summary>
internal sealed class ClientOptions
{
    /// <summary>CLIENT NO-EVICT. Only CLIENT LIST shows it, since this server evicts no clients.</summary>
    public bool IsNeverEvicted { get; set; }
}
