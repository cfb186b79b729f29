using RaftNode.Commands;
using RaftNode.Network.Tls;
using RaftNode.Network.Tls.Files;
using RaftNode.Raft.Host;
using RedisLib.Resp;

namespace RaftNode.Server.Configuration;

/// <summary>The settings of the server. Names, defaults and meanings are those of redis.conf.</summary>
internal sealed class ServerSettings
{
    public IReadOnlyList<BindAddress> Bind { get; set; } = [BindAddress.Loopback];

    public int Port { get; set; } = 6379;

    /// <summary>Accepts connections at other addresses and another port from now on. Nothing listens before the start.</summary>
    public Action<IReadOnlyList<BindAddress>, int> Moving { get; set; } = static (_, _) => { };

    /// <summary>Accepts TLS connections at another port from now on.</summary>
    public Action<int> MovingTls { get; set; } = static _ => { };

    public TlsSettings Tls { get; set; } = new();

    /// <summary>The certificates for new connections, which any thread may read; null while no port uses TLS.</summary>
    public TlsContext? TlsContext { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary><c>raft.announce-port</c>: the port at which clients reach <c>port</c> beside a <c>tls-port</c>; 0 for the same.</summary>
    public int AnnouncedPort { get; set; }

    /// <summary><c>raft.announce-tls-port</c>: the port at which clients reach <c>tls-port</c>; 0 for the same.</summary>
    public int AnnouncedTlsPort { get; set; }

    /// <summary>The port that stands for the server: <c>port</c>, or else <c>tls-port</c>.</summary>
    public int MainPort => Port != 0 ? Port : Tls.Port;

    /// <summary>Whether a member announces its <c>tls-port</c> to the group, and uses that of the others.</summary>
    public bool PrefersTls => Tls.BetweenMembers || (Port == 0 && Tls.Port != 0);

    /// <summary>Connections that the system keeps until they are accepted.</summary>
    public int Backlog { get; set; } = 511;

    /// <summary>
    /// The time for which the event loop looks for requests before it sleeps, while they come that close to each other; 0 for not at all.
    /// The default is about what it takes to sleep and to be woken. With a single processor it would only hold up the clients.
    /// </summary>
    public int BusyWaitMicroseconds { get; set; } = Environment.ProcessorCount > 1 ? 50 : 0;

    /// <summary>The most connections that there may be.</summary>
    public long MaxClients { get; set; } = 10_000;

    /// <summary>A connection that asks for nothing for so many seconds is closed; 0 for never.</summary>
    public int IdleSeconds { get; set; }

    /// <summary>A client that is silent for so many seconds is asked by the system whether it is still there; 0 for never.</summary>
    public int KeepAliveSeconds { get; set; } = 300;

    /// <summary>Whether clients of other machines are refused while there is no password.</summary>
    public bool IsProtected { get; set; } = true;

    /// <summary>The clients that may use DEBUG.</summary>
    public ProtectedAccess DebugAccess { get; set; } = ProtectedAccess.No;

    /// <summary>
    /// The clients that may set by CONFIG SET where files are written: with that and data of their own they can write any file of the
    /// machine.
    /// </summary>
    public ProtectedAccess ProtectedSettings { get; set; } = ProtectedAccess.No;

    /// <summary>The path of a Unix socket to listen on as well, or empty.</summary>
    public string UnixSocket { get; set; } = "";

    /// <summary>The permissions of that file, or null for those of the process.</summary>
    public UnixFileMode? UnixSocketMode { get; set; }

    /// <summary>The most bytes of a client's requests that may wait to be executed.</summary>
    public long MaxQueryBytes { get; set; } = 1L << 30;

    /// <summary>The limits of a client's replies that wait to be sent.</summary>
    public OutputLimits OutputLimits { get; } = new();

    /// <summary>The limits for requests of clients that have given the password.</summary>
    public RespLimits RequestLimits { get; set; } = RespLimits.Default;

    /// <summary><c>requirepass</c>: the password of the default user, or empty.</summary>
    public string Password { get; set; } = "";

    /// <summary><c>raft.user</c>: the user as which members of a group sign in at each other's client ports.</summary>
    public string MemberUser { get; set; } = Credentials.DefaultUser;

    /// <summary><c>raft.password</c>: the password of that user; empty for <c>requirepass</c>.</summary>
    public string MemberPassword { get; set; } = "";

    public Credentials MemberCredentials => new(MemberUser, MemberPassword.Length > 0 ? MemberPassword : Password);

    /// <summary>Commands that clients are not to have (<c>rename-command NAME ""</c>), in lower case.</summary>
    public HashSet<string> RemovedCommands { get; } = new(StringComparer.OrdinalIgnoreCase);

    /// <summary>The events of keys that are published: classes, and one or both kinds of channels.</summary>
    public KeyEvents NotifyKeyspaceEvents { get; set; }

    /// <summary>
    /// The memory that may be used, in bytes, before keys make room or commands that take more are refused; 0 for as much as there is.
    /// </summary>
    public long MaxMemory { get; set; }

    /// <summary>The number of databases.</summary>
    public int Databases { get; set; } = 16;
}
