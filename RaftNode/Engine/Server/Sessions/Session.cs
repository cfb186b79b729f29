using System.Diagnostics;
using RaftNode.Acl;
using RaftNode.Commands;
using RaftNode.Commands.Blocking;
using RaftNode.Network;
using RaftNode.Server.Configuration;
using RedisLib.Resp;

namespace RaftNode.Server.Sessions;

/// <summary>The connection and state of a client.</summary>
internal sealed class Session(int token, long id, INetworkSocket socket, long connectedAt) : IClient
{
    private static int _kinds;

    private object?[] _kept = [];

    /// <summary>Makes one in whose name entries of a log are executed.</summary>
    public static Session OfLog() => new(token: 0, id: 0, NullSocket.Instance, connectedAt: 0);

    /// <summary>The token by which the poller names the connection.</summary>
    public int Token { get; } = token;

    public long Id { get; } = id;

    /// <summary>Whether the session has no client and executes the entries of a log.</summary>
    public bool IsOfLog => Id == 0;

    /// <summary>Serves the socket if this server has opened it to its master; null for a client.</summary>
    public Action<Readiness>? MasterLink { get; set; }

    public bool IsMaster => MasterLink is not null;

    /// <summary>The place of the connection among those that the table has.</summary>
    public int Place { get; set; }

    public INetworkSocket Socket { get; } = socket;

    /// <summary>In milliseconds of Unix time.</summary>
    public long ConnectedAt { get; } = connectedAt;

    /// <summary>The value of <see cref="HeldFrom"/> while all may be sent.</summary>
    public const long NothingHeld = long.MaxValue;

    /// <summary>The buffer that redis-server gives each client for its replies, in bytes.</summary>
    private const int OwnBufferBytes = 16 * 1024;

    /// <summary>The value of <see cref="LastCommand"/> while there is none, in Redis's word.</summary>
    public const string NoCommand = "NULL";

    /// <summary>The time at which it sent or took something last, in milliseconds of Unix time.</summary>
    public long ActiveAt { get; set; } = connectedAt;

    public RespRequestReader Reader { get; } = new();

    /// <summary>Replies that have not been sent, or null when there are none: an idle connection holds no buffer.</summary>
    public RespWriter? Output { get; set; }

    /// <summary>The rest of a long string that follows <see cref="Output"/>, or null.</summary>
    public LongReply? LongReply { get; set; }

    /// <summary>The number of bytes of <see cref="Output"/> that have been sent.</summary>
    public int SentBytes { get; set; }

    /// <summary>The number of bytes that it has been sent since it came.</summary>
    public long SentBytesInAll { get; set; }

    /// <summary>
    /// The position up to which <see cref="HeldReplies"/> has looked at what it is sent, counted as <see cref="SentBytesInAll"/> is.
    /// </summary>
    public long SeenBytesInAll { get; set; }

    /// <summary>
    /// The start of the first reply that is not to be sent yet, counted as <see cref="SentBytesInAll"/> is: nothing behind it is either.
    /// </summary>
    public long HeldFrom { get; set; } = NothingHeld;

    /// <summary>The end of the last reply that is held for a reason of its own.</summary>
    public long HeldTo { get; set; }

    /// <summary>Whether something is not to be sent yet.</summary>
    public bool IsHeld => HeldFrom != NothingHeld;

    /// <summary>The number of bytes of <see cref="Output"/> that may be sent now.</summary>
    public int SendableBytes => (int)Math.Min(OutputBytes, HeldFrom - SentBytesInAll);

    /// <summary>Whether its replies of this round reveal data, and not only the state of this server or connection.</summary>
    public bool TellsOfData { get; set; }

    /// <summary>The number of bytes of <see cref="Output"/> that are still to be sent.</summary>
    public long OutputBytes => Output is { } output ? output.WrittenCount - SentBytes : 0;

    /// <summary>
    /// The number of these bytes that count for the limits of its class: none that redis-server would have in the buffer that each client
    /// has.
    /// </summary>
    public long QueuedBytes => OutputBytes > OwnBufferBytes ? OutputBytes : 0;

    /// <summary>
    /// The time since which its output has been beyond the soft limit of its class, in milliseconds of Unix time; 0 when it is not.
    /// </summary>
    public long OverSoftLimitSince { get; set; }

    public RespVersion Version { get; set; } = RespVersion.Resp2;

    public int Database { get; set; }

    public bool IsNoTouch { get; set; }

    /// <summary>The name that CLIENT SETNAME gave it, or empty.</summary>
    public string Name { get; set; } = "";

    /// <summary>Whether it has given the password, or has come while there was none.</summary>
    public bool IsAuthenticated { get; private set; } = true;

    /// <summary>The user whose rights it has. Entries of a log run with all rights.</summary>
    public User User { get; private set; } = User.Open;

    /// <summary>Whether it is authenticated and unrestricted, so that its requests need no check.</summary>
    public bool MayDoAll { get; private set; } = true;

    /// <summary>Whether it is a follower that acts for a client, after RAFT.AS.</summary>
    public bool IsDelegated { get; set; }

    public void SetUser(User user, bool isAuthenticated) =>
        (User, IsAuthenticated, MayDoAll) = (user, isAuthenticated, isAuthenticated && user.IsUnrestricted);

    public bool MayReadAllKeys(Command command, in RespRequest request) => MayDoAll || User.MayReadAllKeys(command, request, Database);

    /// <summary>The name of the command that it sent last, whether that was executed or refused.</summary>
    public string LastCommand { get; set; } = NoCommand;

    /// <summary>The span of its next request, where its client has named a trace for that; else null.</summary>
    public Activity? Span { get; set; }

    /// <summary>The members of a group that may answer its reads. Clients send reads to any replica without asking it for leave.</summary>
    public ReadMode Reads { get; set; } = ReadMode.Follower;

    /// <summary>The commands that are queued since MULTI, or null.</summary>
    public Transaction? Transaction { get; set; }

    /// <summary>
    /// The state that a feature keeps for it, in a type of its own; made when it is asked for first, and gone with the client.
    /// </summary>
    public TKept Kept<TKept>()
        where TKept : class, new()
    {
        var number = KindOf<TKept>.Number;
        if (number >= _kept.Length)
        {
            Array.Resize(ref _kept, number + 1);
        }

        return (TKept)(_kept[number] ??= new TKept());
    }

    /// <summary>The command that it is blocked in, or null. While it is, its further requests are not executed.</summary>
    public BlockedRequest? Blocked { get; set; }

    /// <summary>To how many channels and patterns it has subscribed, those of shards included.</summary>
    public int SubscriptionCount { get; set; }

    /// <summary>Whether it is shown every command that is executed (MONITOR). It is to read and write no keys meanwhile.</summary>
    public bool IsMonitor { get; set; }

    /// <summary>Whether it gets the replication stream, after SYNC or PSYNC.</summary>
    public bool IsReplica { get; set; }

    /// <summary>The bytes of the replication stream that wait for it. They lie in the backlog, not in <see cref="Output"/>.</summary>
    public long StreamBytes { get; set; }

    /// <summary>The class that sets the limits of its output.</summary>
    public ClientClass Class => SubscriptionCount > 0 ? ClientClass.PubSub : ClientClass.Normal;

    /// <summary>The reasons why its requests wait, apart from being <see cref="Blocked"/>.</summary>
    public Hold Holds { get; set; }

    /// <summary>The readiness that the poller watches its socket for.</summary>
    public Readiness Watched { get; set; } = Readiness.Read;

    /// <summary>Whether it gets replies, after CLIENT REPLY.</summary>
    public ReplyMode Replies { get; set; }

    /// <summary>Whether it waits for the socket to have room again.</summary>
    public bool IsWriteBlocked { get; set; }

    /// <summary>Whether it has replies that the end of this round sends.</summary>
    public bool IsPending { get; set; }

    /// <summary>Whether it ends once its replies are sent. Later requests are ignored.</summary>
    public bool ClosesAfterReply { get; set; }

    /// <summary>Whether it sends nothing more, and is closed once what it has asked for is answered.</summary>
    public bool EndsWhenServed { get; set; }

    /// <summary>Whether it is to be closed at the end of this round, whatever is still to be sent.</summary>
    public bool IsKilled { get; set; }

    public bool IsClosed { get; set; }

    /// <summary>Whether its command is not over: it waits for something, or for the end of a pause.</summary>
    public bool IsWaiting => Blocked is not null || (Holds & (Hold.Paused | Hold.Group)) != Hold.None;

    /// <summary>Whether its next request may be executed.</summary>
    public bool IsServed => Blocked is null && Holds == Hold.None && !ClosesAfterReply && !IsKilled && !IsClosed;

    /// <summary>Drops the queued commands and the watched keys.</summary>
    public void EndTransaction()
    {
        Transaction = null;
        Kept<KeyWatch>().End();
    }

    /// <summary>Advances the reply mode after a command, so that CLIENT REPLY SKIP drops the reply of the next command only.</summary>
    public void CommandEnded() => Replies = Replies switch
    {
        ReplyMode.SkipNext => ReplyMode.Skip,
        ReplyMode.Skip => ReplyMode.On,
        var unchanged => unchanged,
    };

    /// <summary>Numbers the types of what features keep.</summary>
    private static class KindOf<TKept>
    {
        public static readonly int Number = Interlocked.Increment(ref _kinds) - 1;
    }
}

/// <summary>The reasons why the requests of a client wait.</summary>
[Flags]
internal enum Hold
{
    None = 0,

    /// <summary>The next command is delayed by CLIENT PAUSE, a failover or memory backpressure.</summary>
    Paused = 1,

    /// <summary>The client asks for more than it takes.</summary>
    Output = 2,

    /// <summary>The group agrees on nothing new just now.</summary>
    Group = 4,
}

/// <summary>Whether a client gets replies.</summary>
internal enum ReplyMode
{
    On,
    Off,

    /// <summary>Not to the command after the one that runs.</summary>
    SkipNext,

    /// <summary>Not to the command that runs.</summary>
    Skip,
}
