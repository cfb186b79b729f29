namespace RaftNode.Server.Configuration;

/// <summary>The settings for the answers to <c>/metrics</c> and <c>/health</c>. They are our own.</summary>
internal sealed class HttpSettings
{
    /// <summary>The port (<c>http-port</c>); 0 for none.</summary>
    public int Port { get; set; }

    /// <summary>Whether the port speaks HTTPS (<c>http-tls</c>).</summary>
    public bool UsesTls { get; set; }

    /// <summary>The addresses (<c>http-bind</c>); loopback by default.</summary>
    public IReadOnlyList<BindAddress> Bind { get; set; } = [BindAddress.Loopback];
}
