using System.Diagnostics;
using RaftNode.Acl;
using RaftNode.Commands;
using RaftNode.Commands.Blocking;
using RaftNode.Network;
using RaftNode.Server.Configuration;
using RedisLib.Resp;

namespace RaftNode.Server.Sessions;

/// <summary>Represents a client's connection and its state.</summary>
internal sealed class Session(int token, long id, INetworkSocket socket, long connectedAt) : IClient
{
    private static int _slotCount;

    private object?[] _states = [];

    /// <summary>Creates a session that has no client and is used to replay log entries.</summary>
    public static Session CreateForReplay() => new(token: 0, id: 0, NullSocket.Instance, connectedAt: 0);

    /// <summary>Gets the token that identifies the connection in the poller.</summary>
    public int Token { get; } = token;

    public long Id { get; } = id;

    /// <summary>Gets a value indicating whether the session replays log entries and has no client.</summary>
    public bool IsReplay => Id == 0;

    /// <summary>Gets or sets the socket event handler for this server's connection to its master, or null for a regular client.</summary>
    public Action<Readiness>? MasterLink { get; set; }

    public bool IsMaster => MasterLink is not null;

    /// <summary>Gets or sets the index of this session in the session table's list of open connections.</summary>
    public int TableIndex { get; set; }

    public INetworkSocket Socket { get; } = socket;

    /// <summary>Gets the time at which the client connected, as a Unix time in milliseconds.</summary>
    public long ConnectedAt { get; } = connectedAt;

    /// <summary>The value of <see cref="HeldFrom"/> when no output is held.</summary>
    public const long NothingHeld = long.MaxValue;

    /// <summary>The size of the static reply buffer that redis-server allocates for each client, in bytes.</summary>
    private const int StaticBufferBytes = 16 * 1024;

    /// <summary>The value of <see cref="LastCommand"/> when there is no command to report. Redis uses the same text.</summary>
    public const string NoCommand = "NULL";

    /// <summary>Gets or sets the time at which the client last sent or received data, as a Unix time in milliseconds.</summary>
    public long ActiveAt { get; set; } = connectedAt;

    public RespRequestReader Reader { get; } = new();

    /// <summary>
    /// Gets or sets the buffer of unsent replies. It is null if there are none, so that an idle connection holds no buffer.
    /// </summary>
    public RespWriter? Output { get; set; }

    /// <summary>Gets or sets the large string that is being streamed after <see cref="Output"/>, or null if there is none.</summary>
    public StreamedReply? StreamedReply { get; set; }

    /// <summary>Gets or sets the number of bytes in <see cref="Output"/> that have been sent.</summary>
    public int SentBytes { get; set; }

    /// <summary>Gets or sets the total number of bytes sent to the client since it connected.</summary>
    public long TotalSentBytes { get; set; }

    /// <summary>
    /// Gets or sets the offset in the client's output stream up to which <see cref="HeldReplies"/> has checked the replies.
    /// </summary>
    public long TotalCheckedBytes { get; set; }

    /// <summary>
    /// Gets or sets the offset of the first held reply in the client's output stream. Nothing after this offset can be sent yet.
    /// </summary>
    public long HeldFrom { get; set; } = NothingHeld;

    /// <summary>Gets or sets the offset of the end of the last held reply in the client's output stream.</summary>
    public long HeldTo { get; set; }

    /// <summary>Gets a value indicating whether any of the client's output is being held back.</summary>
    public bool IsHeld => HeldFrom != NothingHeld;

    /// <summary>Gets the number of bytes in <see cref="Output"/> that can be sent now.</summary>
    public int SendableBytes => (int)Math.Min(OutputBytes, HeldFrom - TotalSentBytes);

    /// <summary>
    /// Gets or sets a value indicating whether the client's replies in this iteration depend on stored data rather than only on server or
    /// connection state.
    /// </summary>
    public bool RevealsData { get; set; }

    /// <summary>Gets the number of bytes in <see cref="Output"/> that haven't been sent yet.</summary>
    public long OutputBytes => Output is { } output ? output.WrittenCount - SentBytes : 0;

    /// <summary>
    /// Gets the number of unsent bytes that count toward the output buffer limits. It is 0 if the output would fit in redis-server's static
    /// reply buffer.
    /// </summary>
    public long QueuedBytes => OutputBytes > StaticBufferBytes ? OutputBytes : 0;

    /// <summary>
    /// Gets or sets the Unix time, in milliseconds, at which the output exceeded the soft limit, or 0 if it is within the limit.
    /// </summary>
    public long OverSoftLimitSince { get; set; }

    public RespVersion Version { get; set; } = RespVersion.Resp2;

    public int Database { get; set; }

    public bool IsNoTouch { get; set; }

    /// <summary>Gets or sets the name assigned with CLIENT SETNAME, or an empty string.</summary>
    public string Name { get; set; } = "";

    /// <summary>Gets a value indicating whether the client has authenticated or connected while no password was required.</summary>
    public bool IsAuthenticated { get; private set; } = true;

    /// <summary>Gets the client's ACL user. Sessions that replay a log have all permissions.</summary>
    public User User { get; private set; } = User.Default;

    /// <summary>
    /// Gets a value indicating whether the client is authenticated as an unrestricted user, so that permission checks can be skipped.
    /// </summary>
    public bool IsUnrestricted { get; private set; } = true;

    /// <summary>
    /// Gets or sets a value indicating whether the connection is from a follower that acts on behalf of a client (RAFT.AS).
    /// </summary>
    public bool IsDelegated { get; set; }

    public void SetUser(User user, bool isAuthenticated) =>
        (User, IsAuthenticated, IsUnrestricted) = (user, isAuthenticated, isAuthenticated && user.IsUnrestricted);

    public bool MayReadAllKeys(Command command, in RespRequest request) =>
        IsUnrestricted || User.CanReadAllKeys(command, request, Database);

    /// <summary>Gets or sets the name of the client's most recent command, whether it was executed or rejected.</summary>
    public string LastCommand { get; set; } = NoCommand;

    /// <summary>Gets or sets the span for the client's next request, or null if the client hasn't sent a trace context.</summary>
    public Activity? Span { get; set; }

    /// <summary>
    /// Gets or sets the read mode in a Raft group. Follower reads are the default, because Redis clients expect any replica to serve reads.
    /// </summary>
    public ReadMode Reads { get; set; } = ReadMode.Follower;

    /// <summary>Gets or sets the transaction that was started with MULTI, or null if there is none.</summary>
    public Transaction? Transaction { get; set; }

    /// <summary>
    /// Returns a feature's per-client state of the specified type. The state is created on first use and lives as long as the session.
    /// </summary>
    public TState GetState<TState>()
        where TState : class, new()
    {
        var number = StateSlot<TState>.Number;
        if (number >= _states.Length)
        {
            Array.Resize(ref _states, number + 1);
        }

        return (TState)(_states[number] ??= new TState());
    }

    /// <summary>
    /// Gets or sets the request that the client is blocked on, or null. A blocked client's later requests aren't executed.
    /// </summary>
    public BlockedRequest? Blocked { get; set; }

    /// <summary>Gets or sets the number of channels, shard channels and patterns that the client is subscribed to.</summary>
    public int SubscriptionCount { get; set; }

    /// <summary>
    /// Gets or sets a value indicating whether the client is in MONITOR mode. A monitoring client can't read or write keys.
    /// </summary>
    public bool IsMonitor { get; set; }

    /// <summary>Gets or sets a value indicating whether the client is a replica that has sent SYNC or PSYNC.</summary>
    public bool IsReplica { get; set; }

    /// <summary>
    /// Gets or sets the number of replication stream bytes waiting to be sent to this replica. They are stored in the backlog, not in
    /// <see cref="Output"/>.
    /// </summary>
    public long StreamBytes { get; set; }

    /// <summary>Gets the client class that determines the output buffer limits.</summary>
    public ClientClass Class => SubscriptionCount > 0 ? ClientClass.PubSub : ClientClass.Normal;

    /// <summary>Gets or sets the reasons why the client's requests are suspended, other than being <see cref="Blocked"/>.</summary>
    public Hold Holds { get; set; }

    /// <summary>Gets or sets the events that the poller watches for on the client's socket.</summary>
    public Readiness Watched { get; set; } = Readiness.Read;

    /// <summary>Gets or sets the reply mode that was selected with CLIENT REPLY.</summary>
    public ReplyMode Replies { get; set; }

    /// <summary>Gets or sets a value indicating whether the session is waiting for its socket to become writable.</summary>
    public bool IsWriteBlocked { get; set; }

    /// <summary>
    /// Gets or sets a value indicating whether the session is scheduled to be flushed at the end of the event loop iteration.
    /// </summary>
    public bool IsPending { get; set; }

    /// <summary>
    /// Gets or sets a value indicating whether the connection is closed after its replies are sent. Later requests are ignored.
    /// </summary>
    public bool ClosesAfterReply { get; set; }

    /// <summary>
    /// Gets or sets a value indicating whether the client has half-closed the connection. It is closed after all outstanding replies are
    /// sent.
    /// </summary>
    public bool IsHalfClosed { get; set; }

    /// <summary>
    /// Gets or sets a value indicating whether the connection is closed at the end of this iteration, even if it has unsent output.
    /// </summary>
    public bool IsKilled { get; set; }

    public bool IsClosed { get; set; }

    /// <summary>Gets a value indicating whether the client's current command is blocked, paused or waiting for the Raft group.</summary>
    public bool IsWaiting => Blocked is not null || (Holds & (Hold.Paused | Hold.Raft)) != Hold.None;

    /// <summary>Gets a value indicating whether the client's next request can be executed.</summary>
    public bool CanExecute => Blocked is null && Holds == Hold.None && !ClosesAfterReply && !IsKilled && !IsClosed;

    /// <summary>Discards the queued commands and unwatches all keys.</summary>
    public void EndTransaction()
    {
        Transaction = null;
        GetState<KeyWatch>().End();
    }

    /// <summary>Advances the reply mode after a command, so that CLIENT REPLY SKIP suppresses only the next command's reply.</summary>
    public void CommandEnded() => Replies = Replies switch
    {
        ReplyMode.SkipNext => ReplyMode.Skip,
        ReplyMode.Skip => ReplyMode.On,
        var unchanged => unchanged,
    };

    /// <summary>Assigns a unique index to each type of per-client feature state.</summary>
    private static class StateSlot<TState>
    {
        public static readonly int Number = Interlocked.Increment(ref _slotCount) - 1;
    }
}

/// <summary>Specifies the reasons why a client's requests are suspended.</summary>
[Flags]
internal enum Hold
{
    None = 0,

    /// <summary>The next command is delayed by CLIENT PAUSE, a failover or memory backpressure.</summary>
    Paused = 1,

    /// <summary>The client must read its pending replies before more requests are executed.</summary>
    Output = 2,

    /// <summary>The client's next command is waiting for the Raft group.</summary>
    Raft = 4,
}

/// <summary>Specifies whether a client receives replies, as set by CLIENT REPLY.</summary>
internal enum ReplyMode
{
    On,
    Off,

    /// <summary>The reply to the next command is suppressed.</summary>
    SkipNext,

    /// <summary>The reply to the current command is suppressed.</summary>
    Skip,
}
