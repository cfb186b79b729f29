namespace RaftNode.Server.Features.Clients;

/// <summary>The options that a client sets with CLIENT and that no other feature reads.</summary>
internal sealed class ClientOptions
{
    /// <summary>The letter of the <c>redirect</c> capability in CLIENT LIST.</summary>
    public const string RedirectCapability = "r";

    /// <summary>CLIENT NO-EVICT. Only CLIENT LIST shows it, since this server evicts no clients.</summary>
    public bool IsNeverEvicted { get; set; }

    /// <summary>Set by CLIENT SETINFO LIB-NAME.</summary>
    public string LibraryName { get; set; } = "";

    /// <summary>Set by CLIENT SETINFO LIB-VER.</summary>
    public string LibraryVersion { get; set; } = "";

    /// <summary>One letter for each capability announced with CLIENT CAPA.</summary>
    public string Capabilities { get; set; } = "";
}
