using System.Globalization;
using System.Text;
using RaftNode.Acl;
using RaftNode.Raft.Host;
using RaftNode.Server.Configuration;
using RedisLib.Resp;

namespace RaftNode.Server.Features.Raft.Proxying;

/// <summary>
/// The protocol of a <see cref="ProxyConnection"/>, without the socket. Replies are matched by order alone, so the client gets the leader's
/// bytes unchanged.
/// </summary>
/// <param name="client">Returns the writer for the client.</param>
/// <param name="fail">Writes an error of this server there.</param>
/// <param name="isLast">Whether the server that is asked is to forward nothing.</param>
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

    private static ReadOnlySpan<byte> NoReply => "TIMEOUT no reply from leader: whether what was asked has happened is not known"u8;

    private static ReadOnlySpan<byte> NotAsked =>
        "NOTLEADER Failed to proxy command: the connection with the leader ended before it was asked"u8;

    public int OwedCount => _owed.Count;

    /// <summary>Whether the replies to <see cref="Prepare"/> are still owed.</summary>
    public bool IsPreparing => _owed.TryPeek(out var next) && next.Use == ReplyUse.Own;

    /// <summary>Whether the next reply has no deadline, as that of BLPOP.</summary>
    public bool MayTakeLong => _owed.TryPeek(out var next) && next.MayTakeLong;

    public bool OwesWhatMayTakeLong => _owed.Any(static owed => owed.MayTakeLong);

    /// <summary>The leader's error for the set-up of the connection, or null.</summary>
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
            // The buffer of a client that keeps sending never gets empty.
            _requests.Drop(_sent);
            _sent = 0;
        }
    }

    public bool IsPreparedFor(RespVersion version, int database) => _version == version && _database == database;

    /// <summary>Sets the connection up like the client's. The client's requests wait for the replies.</summary>
    public void Prepare(RespVersion version, int database, Credentials member, string user)
    {
        if (_version is null)
        {
            AskForSelf("HELLO", NumberOf(version), "AUTH", member.User, member.Password);

            // A former leader knows the next one. Two members that take each other for the leader must not forward for ever.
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

        // The leader judges the calls of scripts, so it needs the client's user.
        if (_version is null && ByteText.Decode(AclText.Encode(user)) is var name && name != member.User)
        {
            AskForSelf("RAFT.AS", name);
        }

        (_version, _database) = (version, database);
    }

    /// <summary>Forwards a request. The parameters are those of <see cref="OwedReply"/>.</summary>
    public void Ask(
        in RespRequest request, ReplyUse use, bool mayTakeLong, string? trace, Func<int>? addend = null, Action? answered = null)
    {
        var hidden = WriteTrace(trace);
        Write(request);
        Owe(use, hidden, mayTakeLong, addend, answered);
    }

    /// <summary>Forwards a whole transaction.</summary>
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

    /// <summary>Takes in the leader's bytes.</summary>
    /// <exception cref="RespProtocolException">The bytes are no replies.</exception>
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
                throw new RespProtocolException("A reply is longer than 2 GB", _part.WrittenCount);
            }

            if (isWhole)
            {
                Take(_part.Written.Span);
                _part = null;
            }
        }
    }

    /// <summary>Answers the owed replies with errors, since the connection has ended.</summary>
    /// <returns>The number of requests that may have been executed, and the number of those that certainly were not.</returns>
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
            throw new RespProtocolException("A reply has arrived without a request", 0);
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

    /// <summary>Names the trace of the next request. Returns the number of replies to hide.</summary>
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
