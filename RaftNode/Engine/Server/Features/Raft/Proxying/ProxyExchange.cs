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
/// <param name="isLast">Whether this is the last hop, so that the receiving node must not forward the requests again.</param>
internal sealed class ProxyExchange(Func<RespWriter> client, Action<RespWriter, ReadOnlySpan<byte>> fail, bool isLast)
{
    private readonly Queue<OwedReply> _owed = new();
    private readonly RespSplitter _splitter = new();
    private readonly RespWriter _requests = new(RespVersion.Resp2);
    private RespWriter? _part;
    private RespVersion? _version;
    private int _database;
    private int _hidden;
    private int _sent;
    private long _sentInAll;

    private static ReadOnlySpan<byte> NoReply => "TIMEOUT no reply from leader: the command may or may not have been applied"u8;

    private static ReadOnlySpan<byte> NotAsked =>
        "NOTLEADER Failed to proxy command: the connection to the leader closed before the command was sent"u8;

    public int OwedCount => _owed.Count;

    /// <summary>Gets whether the replies to the handshake commands sent by <see cref="Prepare"/> are still pending.</summary>
    public bool IsPreparing => _owed.TryPeek(out var next) && next.Use == ReplyUse.Own;

    /// <summary>Gets whether the next reply is exempt from the timeout, such as the reply to BLPOP.</summary>
    public bool MayTakeLong => _owed.TryPeek(out var next) && next.MayTakeLong;

    public bool OwesWhatMayTakeLong => _owed.Any(static owed => owed.MayTakeLong);

    /// <summary>Gets the error that the leader returned during the handshake, or null if there was none.</summary>
    public string? Refusal { get; private set; }

    public ReadOnlySpan<byte> Unsent => _requests.Written.Span[_sent..];

    public int BufferBytes => _requests.BufferBytes;

    public void Sent(int count)
    {
        _sent += count;
        _sentInAll += count;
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
            AskForSelf("HELLO", NumberOf(version), "AUTH", member.User, member.Password);

            // Allow one more hop, because a former leader knows its successor. The limit prevents a loop between two nodes that each
            // consider the other the leader.
            AskForSelf("RAFT.PROXY", isLast ? "NO" : "ONCE");
        }
        else if (_version != version)
        {
            AskForSelf("HELLO", NumberOf(version));
        }

        if (_database != database)
        {
            AskForSelf("SELECT", $"{database}");
        }

        // The leader checks ACL permissions for the commands that scripts call, so it needs the client's user.
        if (_version is null && ByteText.Decode(AclText.Encode(user)) is var name && name != member.User)
        {
            AskForSelf("RAFT.AS", name);
        }

        (_version, _database) = (version, database);
    }

    /// <summary>Queues a request to be forwarded to the leader. See <see cref="OwedReply"/> for the meaning of the parameters.</summary>
    public void Ask(
        in RespRequest request, ReplyUse use, bool mayTakeLong, string? trace, Func<int>? addend = null, Action? answered = null)
    {
        var hidden = WriteTrace(trace);
        Write(request);
        Owe(use, hidden, mayTakeLong, addend, answered);
    }

    /// <summary>Queues a transaction to be forwarded to the leader, wrapped in MULTI and EXEC.</summary>
    public void Ask(IReadOnlyList<RespRequest> requests, ReplyUse use, bool mayTakeLong, string? trace, Action? answered = null)
    {
        Write("MULTI");
        foreach (var request in requests)
        {
            Write(request);
        }

        var hidden = requests.Count + 1 + WriteTrace(trace);
        Write("EXEC");
        Owe(use, hidden, mayTakeLong, answered: answered);
    }

    /// <summary>Processes bytes received from the leader.</summary>
    /// <exception cref="RespProtocolException">The bytes aren't valid RESP replies.</exception>
    public void Feed(ReadOnlySpan<byte> bytes)
    {
        while (!bytes.IsEmpty)
        {
            var piece = bytes;
            var isWhole = _splitter.TryEnd(ref bytes);
            piece = piece[..^bytes.Length];
            if (_part is null && isWhole)
            {
                Take(piece);
                continue;
            }

            _part ??= new RespWriter();
            _part.WriteRaw(piece);
            if (_part.IsOverflowed)
            {
                throw new RespProtocolException("A reply exceeds 2 GB", _part.WrittenCount);
            }

            if (isWhole)
            {
                Take(_part.Written.Span);
                _part = null;
            }
        }
    }

    /// <summary>Fails all pending requests with errors after the connection has closed.</summary>
    /// <returns>The number of requests that may have been executed, and the number that were definitely not executed.</returns>
    public (int Unknown, int NotAsked) End()
    {
        var (unknown, notAsked) = (0, 0);
        while (_owed.TryDequeue(out var owed))
        {
            if (owed.Use == ReplyUse.Own)
            {
                continue;
            }

            var wasSent = owed.RequestEnd <= _sentInAll;
            (unknown, notAsked) = wasSent ? (unknown + 1, notAsked) : (unknown, notAsked + 1);
            if (owed.Use == ReplyUse.Client)
            {
                fail(client(), wasSent ? NoReply : NotAsked);
            }

            owed.Answered?.Invoke();
        }

        return (unknown, notAsked);
    }

    private static string NumberOf(RespVersion version) => version == RespVersion.Resp3 ? "3" : "2";

    private void Take(ReadOnlySpan<byte> reply)
    {
        if (!_owed.TryPeek(out var owed))
        {
            throw new RespProtocolException("Received a reply with no matching request", 0);
        }

        if (_hidden < owed.HiddenBefore)
        {
            _hidden++;
            return;
        }

        _hidden = 0;
        _owed.Dequeue();
        if (owed.Use == ReplyUse.Client)
        {
            if (owed.Addend is { } addend && reply is [(byte)':', .. var number, (byte)'\r', (byte)'\n'])
            {
                client().WriteInteger(long.Parse(number, CultureInfo.InvariantCulture) + addend());
            }
            else
            {
                client().WriteRaw(reply);
            }
        }
        else if (owed.Use == ReplyUse.Own && reply is [(byte)'-', .. var error])
        {
            Refusal ??= Encoding.UTF8.GetString(error).TrimEnd();
        }

        owed.Answered?.Invoke();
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

    private void AskForSelf(params ReadOnlySpan<string> words)
    {
        Write(words);
        Owe(ReplyUse.Own, hiddenBefore: 0, mayTakeLong: false);
    }

    private void Owe(ReplyUse use, int hiddenBefore, bool mayTakeLong, Func<int>? addend = null, Action? answered = null) =>
        _owed.Enqueue(new OwedReply(use, hiddenBefore, mayTakeLong, _sentInAll + Unsent.Length) { Addend = addend, Answered = answered });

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
