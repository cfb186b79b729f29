using RaftNode.Commands;
using RaftNode.Network.Tls;
using RaftNode.Network.Tls.Files;
using RaftNode.Raft.Host;
using RedisLib.Resp;

namespace RaftNode.Server.Configuration;

/// <summary>The general server settings, such as the listening addresses, the connection limits and the memory limit.</summary>
internal sealed class ServerSettings
{
    public IReadOnlyList<BindAddress> Bind { get; set; } = [BindAddress.Loopback];

    public int Port { get; set; } = 6379;

    /// <summary>
    /// Gets or sets the callback that rebinds the listeners to new addresses or a new port. It does nothing until the server has started.
    /// </summary>
    public Action<IReadOnlyList<BindAddress>, int> Rebind { get; set; } = static (_, _) => { };

    /// <summary>Gets or sets the callback that rebinds the TLS listeners to a new port.</summary>
    public Action<int> RebindTls { get; set; } = static _ => { };

    public TlsSettings Tls { get; set; } = new();

    /// <summary>Gets or sets the TLS certificates for new connections, or null if no port uses TLS. This property is thread-safe.</summary>
    public TlsConfiguration? TlsConfiguration { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>
    /// Gets or sets the non-TLS port that is advertised to clients when <c>tls-port</c> is also set (<c>raft.announce-port</c>). A value of
    /// 0 means <c>port</c>.
    /// </summary>
    public int AnnouncedPort { get; set; }

    /// <summary>
    /// Gets or sets the TLS port that is advertised to clients (<c>raft.announce-tls-port</c>). A value of 0 means <c>tls-port</c>.
    /// </summary>
    public int AnnouncedTlsPort { get; set; }

    /// <summary>Gets the port that identifies the server: <c>port</c>, or <c>tls-port</c> if <c>port</c> is 0.</summary>
    public int MainPort => Port != 0 ? Port : Tls.Port;

    /// <summary>
    /// Gets a value indicating whether this node advertises its <c>tls-port</c> to the Raft group and connects to the TLS ports of other
    /// nodes.
    /// </summary>
    public bool PrefersTls => Tls.IsPeerTlsEnabled || (Port == 0 && Tls.Port != 0);

    /// <summary>Gets or sets the maximum length of the queue of connections waiting to be accepted (<c>tcp-backlog</c>).</summary>
    public int Backlog { get; set; } = 511;

    /// <summary>
    /// Gets or sets how long the event loop polls for requests before it sleeps, in microseconds. A value of 0 disables busy waiting.
    /// </summary>
    /// <remarks>
    /// The loop only busy-waits while requests arrive within this interval. The default is roughly the cost of sleeping and waking up. On a
    /// single CPU the default is 0, because polling would only delay clients.
    /// </remarks>
    public int BusyWaitMicroseconds { get; set; } = Environment.ProcessorCount > 1 ? 50 : 0;

    /// <summary>Gets or sets the maximum number of client connections.</summary>
    public long MaxClients { get; set; } = 10_000;

    /// <summary>Gets or sets the number of seconds after which an idle connection is closed. A value of 0 disables the timeout.</summary>
    public int IdleSeconds { get; set; }

    /// <summary>
    /// Gets or sets the idle time, in seconds, after which TCP keepalive probes are sent. A value of 0 disables keepalive.
    /// </summary>
    public int KeepAliveSeconds { get; set; } = 300;

    /// <summary>
    /// Gets or sets a value indicating whether protected mode is enabled. Protected mode rejects remote clients while no password is set.
    /// </summary>
    public bool IsProtected { get; set; } = true;

    /// <summary>Gets or sets a value indicating whether the server checks its <see cref="RequiredCredentials"/> at startup.</summary>
    public bool RequiresCredentials { get; set; }

    /// <summary>Gets or sets which clients can run the DEBUG command.</summary>
    public ProtectedAccess DebugAccess { get; set; } = ProtectedAccess.No;

    /// <summary>
    /// Gets or sets which clients can change file paths with CONFIG SET. A client with this access can overwrite any file that the server
    /// can write.
    /// </summary>
    public ProtectedAccess ProtectedSettings { get; set; } = ProtectedAccess.No;

    /// <summary>Gets or sets the path of an additional Unix socket to listen on, or an empty string for none.</summary>
    public string UnixSocket { get; set; } = "";

    /// <summary>Gets or sets the permissions of the Unix socket file, or null to use the process default.</summary>
    public UnixFileMode? UnixSocketMode { get; set; }

    /// <summary>Gets or sets the maximum size of a client's unprocessed requests, in bytes (<c>client-query-buffer-limit</c>).</summary>
    public long MaxQueryBytes { get; set; } = 1L << 30;

    /// <summary>Gets the output buffer limits for each client class.</summary>
    public OutputLimits OutputLimits { get; } = new();

    /// <summary>Gets or sets the request size limits for authenticated clients.</summary>
    public RespLimits RequestLimits { get; set; } = RespLimits.Default;

    /// <summary>Gets or sets the password of the default user (<c>requirepass</c>), or an empty string for none.</summary>
    public string Password { get; set; } = "";

    /// <summary>Gets or sets the user name that Raft nodes use to authenticate on each other's client ports (<c>raft.user</c>).</summary>
    public string NodeUser { get; set; } = Credentials.DefaultUser;

    /// <summary>
    /// Gets or sets the password that Raft nodes use to authenticate with each other (<c>raft.password</c>). If it is empty,
    /// <c>requirepass</c> is used.
    /// </summary>
    public string NodePassword { get; set; } = "";

    public Credentials NodeCredentials => new(NodeUser, NodePassword.Length > 0 ? NodePassword : Password);

    /// <summary>Gets the case-insensitive names of the commands that are disabled with <c>rename-command NAME ""</c>.</summary>
    public HashSet<string> RemovedCommands { get; } = new(StringComparer.OrdinalIgnoreCase);

    /// <summary>
    /// Gets or sets the keyspace notifications to publish: the event classes and the channel types (keyspace, keyevent or both).
    /// </summary>
    public KeyEvents NotifyKeyspaceEvents { get; set; }

    /// <summary>
    /// Gets or sets the memory limit in bytes, above which keys are evicted or commands that need more memory are rejected. A value of 0
    /// means that no limit is configured.
    /// </summary>
    public long MaxMemory { get; set; }

    /// <summary>Gets or sets the number of databases.</summary>
    public int Databases { get; set; } = 16;
}
