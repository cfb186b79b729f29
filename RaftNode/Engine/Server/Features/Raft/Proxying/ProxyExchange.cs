using System.Globalization;
using System.Text;
using RaftNode.Acl;
using RaftNode.Raft.Host;
using RaftNode.Server.Configuration;
using RedisLib.Resp;

namespace RaftNode.Server.Features.Raft.Proxying;

/// <summary>
/// Implements the protocol of a <see cref="ProxyConnection"/> without doing any I/O. Replies are matched to requests by order, so they can
/// be relayed to the client unchanged.
/// </summary>
/// <param name="client">Returns the writer for the client's replies.</param>
/// <param name="fail">Writes a locally generated error to the client.</param>
/// <param name="isLastHop">Whether this is the last hop, so that the receiving node must not forward the requests again.</param>
internal sealed class ProxyExchange(Func<RespWriter> client, Action<RespWriter, ReadOnlySpan<byte>> fail, bool isLastHop)
{
    private readonly Queue<PendingReply> _pending = new();
    private readonly RespSplitter _splitter = new();
    private readonly RespWriter _requests = new(RespVersion.Resp2);
    private RespWriter? _partialReply;
    private RespVersion? _version;
    private int _database;
    private int _skipped;
    private int _sent;
    private long _totalSent;

    private static ReadOnlySpan<byte> NoReplyError => "TIMEOUT no reply from leader: the command may or may not have been applied"u8;

    private static ReadOnlySpan<byte> NotSentError =>
        "NOTLEADER Failed to proxy command: the connection to the leader closed before the command was sent"u8;

    public int PendingCount => _pending.Count;

    /// <summary>Gets whether the replies to the handshake commands sent by <see cref="Prepare"/> are still pending.</summary>
    public bool IsPreparing => _pending.TryPeek(out var next) && next.Use == ReplyUse.Handshake;

    /// <summary>Gets whether the next reply is exempt from the timeout, such as the reply to BLPOP.</summary>
    public bool MayTakeLong => _pending.TryPeek(out var next) && next.MayTakeLong;

    public bool HasSlowRequest => _pending.Any(static pending => pending.MayTakeLong);

    /// <summary>Gets the error that the leader returned during the handshake, or null if there was none.</summary>
    public string? HandshakeError { get; private set; }

    public ReadOnlySpan<byte> Unsent => _requests.Written.Span[_sent..];

    public int BufferBytes => _requests.BufferBytes;

    public void Sent(int count)
    {
        _sent += count;
        _totalSent += count;
        if (_sent == _requests.WrittenCount)
        {
            _requests.Clear();
            _sent = 0;
        }
        else if (_sent > Unsent.Length)
        {
            // Compact the buffer, because it may never become empty if the client keeps sending.
            _requests.Drop(_sent);
            _sent = 0;
        }
    }

    public bool IsPreparedFor(RespVersion version, int database) => _version == version && _database == database;

    /// <summary>
    /// Queues the handshake commands that set the client's protocol version, database and user. The client's requests wait until the
    /// handshake completes.
    /// </summary>
    public void Prepare(RespVersion version, int database, Credentials member, string user)
    {
        if (_version is null)
        {
            EnqueueHandshake("HELLO", FormatVersion(version), "AUTH", member.User, member.Password);

            // Allow one more hop, because a former leader knows its successor. The limit prevents a loop between two nodes that each
            // consider the other the leader.
            EnqueueHandshake("RAFT.PROXY", isLastHop ? "NO" : "ONCE");
        }
        else if (_version != version)
        {
            EnqueueHandshake("HELLO", FormatVersion(version));
        }

        if (_database != database)
        {
            EnqueueHandshake("SELECT", $"{database}");
        }

        // The leader checks ACL permissions for the commands that scripts call, so it needs the client's user.
        if (_version is null && ByteText.Decode(AclText.Encode(user)) is var name && name != member.User)
        {
            EnqueueHandshake("RAFT.AS", name);
        }

        (_version, _database) = (version, database);
    }

    /// <summary>Queues a request to be forwarded to the leader. See <see cref="PendingReply"/> for the meaning of the parameters.</summary>
    public void Enqueue(
        in RespRequest request, ReplyUse use, bool mayTakeLong, string? trace, Func<int>? localCount = null, Action? onReplied = null)
    {
        var skipCount = WriteTrace(trace);
        Write(request);
        ExpectReply(use, skipCount, mayTakeLong, localCount, onReplied);
    }

    /// <summary>Queues a transaction to be forwarded to the leader, wrapped in MULTI and EXEC.</summary>
    public void Enqueue(IReadOnlyList<RespRequest> requests, ReplyUse use, bool mayTakeLong, string? trace, Action? onReplied = null)
    {
        Write("MULTI");
        foreach (var request in requests)
        {
            Write(request);
        }

        var skipCount = requests.Count + 1 + WriteTrace(trace);
        Write("EXEC");
        ExpectReply(use, skipCount, mayTakeLong, onReplied: onReplied);
    }

    /// <summary>Processes bytes received from the leader.</summary>
    /// <exception cref="RespProtocolException">The bytes aren't valid RESP replies.</exception>
    public void Feed(ReadOnlySpan<byte> bytes)
    {
        while (!bytes.IsEmpty)
        {
            var chunk = bytes;
            var isComplete = _splitter.TryEnd(ref bytes);
            chunk = chunk[..^bytes.Length];
            if (_partialReply is null && isComplete)
            {
                HandleReply(chunk);
                continue;
            }

            _partialReply ??= new RespWriter();
            _partialReply.WriteRaw(chunk);
            if (_partialReply.IsOverflowed)
            {
                throw new RespProtocolException("A reply exceeds 2 GB", _partialReply.WrittenCount);
            }

            if (isComplete)
            {
                HandleReply(_partialReply.Written.Span);
                _partialReply = null;
            }
        }
    }

    /// <summary>Fails all pending requests with errors after the connection has closed.</summary>
    /// <returns>The number of requests that may have been executed, and the number that were definitely not executed.</returns>
    public (int Unknown, int Unsent) FailPending()
    {
        var (unknown, notSent) = (0, 0);
        while (_pending.TryDequeue(out var pending))
        {
            if (pending.Use == ReplyUse.Handshake)
            {
                continue;
            }

            var wasSent = pending.RequestEnd <= _totalSent;
            (unknown, notSent) = wasSent ? (unknown + 1, notSent) : (unknown, notSent + 1);
            if (pending.Use == ReplyUse.Client)
            {
                fail(client(), wasSent ? NoReplyError : NotSentError);
            }

            pending.OnReplied?.Invoke();
        }

        return (unknown, notSent);
    }

    private static string FormatVersion(RespVersion version) => version == RespVersion.Resp3 ? "3" : "2";

    private void HandleReply(ReadOnlySpan<byte> reply)
    {
        if (!_pending.TryPeek(out var pending))
        {
            throw new RespProtocolException("Received a reply with no matching request", 0);
        }

        if (_skipped < pending.SkipCount)
        {
            _skipped++;
            return;
        }

        _skipped = 0;
        _pending.Dequeue();
        if (pending.Use == ReplyUse.Client)
        {
            if (pending.LocalCount is { } localCount && reply is [(byte)':', .. var number, (byte)'\r', (byte)'\n'])
            {
                client().WriteInteger(long.Parse(number, CultureInfo.InvariantCulture) + localCount());
            }
            else
            {
                client().WriteRaw(reply);
            }
        }
        else if (pending.Use == ReplyUse.Handshake && reply is [(byte)'-', .. var error])
        {
            HandshakeError ??= Encoding.UTF8.GetString(error).TrimEnd();
        }

        pending.OnReplied?.Invoke();
    }

    /// <summary>
    /// Queues a RAFT.TRACE command with the trace context of the next request, if it has one. Returns the number of extra replies to
    /// discard.
    /// </summary>
    private int WriteTrace(string? trace)
    {
        if (trace is null)
        {
            return 0;
        }

        Write("RAFT.TRACE", trace);
        return 1;
    }

    private void EnqueueHandshake(params ReadOnlySpan<string> words)
    {
        Write(words);
        ExpectReply(ReplyUse.Handshake, skipCount: 0, mayTakeLong: false);
    }

    private void ExpectReply(ReplyUse use, int skipCount, bool mayTakeLong, Func<int>? localCount = null, Action? onReplied = null) =>
        _pending.Enqueue(
            new PendingReply(use, skipCount, mayTakeLong, _totalSent + Unsent.Length) { LocalCount = localCount, OnReplied = onReplied });

    private void Write(params ReadOnlySpan<string> words)
    {
        _requests.WriteArrayHeader(words.Length);
        foreach (var word in words)
        {
            _requests.WriteBulkString(ByteText.Encode(word));
        }
    }

    private void Write(in RespRequest request)
    {
        _requests.WriteArrayHeader(request.Count);
        for (var i = 0; i < request.Count; i++)
        {
            _requests.WriteBulkString(request[i]);
        }
    }
}
