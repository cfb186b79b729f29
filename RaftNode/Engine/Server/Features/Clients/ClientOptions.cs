namespace RaftNode.Server.Features.Clients;

/// <summary>Holds the per-connection options that are set with CLIENT subcommands and aren't used by other features.</summary>
internal sealed class ClientOptions
{
    /// <summary>The letter that represents the <c>redirect</c> capability in CLIENT LIST.</summary>
    public const string RedirectCapability = "r";

    /// <summary>
    /// Gets or sets whether CLIENT NO-EVICT is on. The flag affects only CLIENT LIST output because this server doesn't evict clients.
    /// </summary>
    public bool IsNoEvict { get; set; }

    /// <summary>Gets or sets the client library name reported with CLIENT SETINFO LIB-NAME.</summary>
    public string LibraryName { get; set; } = "";

    /// <summary>Gets or sets the client library version reported with CLIENT SETINFO LIB-VER.</summary>
    public string LibraryVersion { get; set; } = "";

    /// <summary>Gets or sets the capabilities announced with CLIENT CAPA, as one letter per capability.</summary>
    public string Capabilities { get; set; } = "";
}
