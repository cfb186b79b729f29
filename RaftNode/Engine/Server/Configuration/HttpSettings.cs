namespace RaftNode.Server.Configuration;

/// <summary>The settings of the <c>/metrics</c> and <c>/health</c> HTTP endpoints. Redis doesn't have these settings.</summary>
internal sealed class HttpSettings
{
    /// <summary>Gets or sets the HTTP port (<c>http-port</c>). A value of 0 disables the endpoints.</summary>
    public int Port { get; set; }

    /// <summary>Gets or sets a value indicating whether the endpoints use HTTPS (<c>http-tls</c>).</summary>
    public bool UsesTls { get; set; }

    /// <summary>Gets or sets the addresses to listen on (<c>http-bind</c>). The default is the loopback address.</summary>
    public IReadOnlyList<BindAddress> Bind { get; set; } = [BindAddress.Loopback];
}
