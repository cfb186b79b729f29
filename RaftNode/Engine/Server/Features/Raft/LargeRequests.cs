using System.Text;
using RaftNode.Commands;
using RaftNode.Raft.Host;
using RaftNode.Raft.Host.Entries;
using RaftNode.Server.Sessions;
using RaftNode.Store.Keys;
using RedisLib.Resp;

namespace RaftNode.Server.Features.Raft;

/// <summary>Replicates large requests to the other nodes in chunks before executing them, one request at a time.</summary>
/// <remarks>
/// Other clients are served between chunks. The log entry with the request's changes only references the chunks, so it commits as quickly
/// as any other entry.
/// </remarks>
internal sealed class LargeRequests(RaftView group, RaftHostSettings settings, Propagation propagation, StoreState state, ClientHolds holds)
{
    /// <summary>
    /// The maximum size of a request that nodes can reassemble from chunks, in bytes. This is just below the maximum array length.
    /// </summary>
    public const long MaxBytes = 2_000_000_000;

    private readonly List<Session> _waiting = [];

    /// <summary>Holds the request that is being replicated. The request is parsed again in each event loop iteration.</summary>
    private readonly RespRequest[] _request = new RespRequest[1];
    private RequestStream _stream = new();
    private int _total;
    private int _sent;

    /// <summary>The client whose request is being replicated, or has been fully replicated and is about to run.</summary>
    private Session? _session;

    /// <summary>Whether the other nodes are holding chunks that they haven't been told to discard yet.</summary>
    private bool _isOpen;

    /// <summary>
    /// Starts an incremental copy of the value if the request is <c>SET key value</c>, either on its own or wrapped in RAFT.ONCE.
    /// </summary>
    public static void BeginCopy(in RespRequest request, StagedString ahead)
    {
        var name = request.Count > OnceCommands.InnerCommandIndex && Ascii.EqualsIgnoreCase(request[0], "RAFT.ONCE"u8)
            ? OnceCommands.InnerCommandIndex
            : 0;
        if (request.Count >= name + 3 && Ascii.EqualsIgnoreCase(request[name], "SET"u8))
        {
            ahead.Begin(request.MemoryOf(name + 2), request[name + 1]);
        }
    }

    /// <summary>
    /// Returns whether this leader has replicated the client's next request in chunks. That request must then be executed, or the chunks
    /// would be attributed to the request after it.
    /// </summary>
    public bool IsSent(Session session) => session == _session;

    /// <summary>
    /// Returns whether a request should be replicated in chunks before it runs. Admin commands and requests with secrets are excluded,
    /// because chunks contain the raw request and would write passwords (as in ACL SETUSER) to the log.
    /// </summary>
    public bool NeedsChunks(Session session, Command command, in RespRequest request) =>
        IsLarge(session, command, request)
        && !Transaction.GetFlags(session, command).Has(CommandFlags.Admin) && SecretArguments.Find(request, []).Count == 0;

    /// <summary>Suspends a client until the chunks of its next request have been appended to the log.</summary>
    public void Add(Session session)
    {
        ClientHolds.Hold(session, Hold.Raft);
        _waiting.Add(session);
    }

    /// <summary>
    /// Prepares to execute a request that was replicated in chunks, so that its log entry references the chunks instead of repeating the
    /// data.
    /// </summary>
    public void BeginExecution(Session session, in RespRequest request)
    {
        propagation.SentAhead = new ChunkedArguments(session.Transaction?.Requests ?? [request]);
        _session = null;
    }

    /// <summary>Proposes the next chunks, up to the limit on uncommitted chunks.</summary>
    /// <returns><see langword="true"/> if anything was proposed.</returns>
    public bool TryPropose()
    {
        if (_session is null && !_isOpen && _waiting.Count == 0)
        {
            return false;
        }

        if (group.Node?.Leadership is not { } leadership)
        {
            Cancel();
            _isOpen = false;
            return false;
        }

        if (_session is null)
        {
            state.StagedString.Clear();
        }

        return leadership.CanProposeChunk
            && (_session is null && _isOpen ? TryEnd(leadership) : (_session is not null || TryBegin()) && TrySend(leadership, _session!));
    }

    public void Forget(Session session)
    {
        _waiting.Remove(session);
        _session = session == _session ? null : _session;
    }

    /// <summary>
    /// Returns whether a request or transaction is large enough to be chunked. The cheap check runs first because large requests are rare.
    /// </summary>
    private bool IsLarge(Session session, Command command, in RespRequest request) => session.Transaction is { } transaction
        ? command.Name == Transaction.ExecName && !transaction.HasFailed && transaction.Bytes >= settings.LargeRequestBytes
        : session.Reader.BufferBytes >= settings.LargeRequestBytes && request.Bytes >= settings.LargeRequestBytes;

    private bool TryBegin()
    {
        if (_waiting.Count == 0 || group.Node!.Snapshots.IsImminent)
        {
            return false;
        }

        _session = _waiting[0];
        _waiting.RemoveAt(0);
        _stream = new RequestStream();
        _sent = 0;
        var requests = Read(_session);
        _total = (int)requests.Sum(static request => RequestStream.GetLength(request, 0, request.Count));
        if (requests is [var request])
        {
            BeginCopy(request, state.StagedString);
        }

        Unread(_session);
        return true;
    }

    private bool TrySend(LeaderTerm leadership, Session session)
    {
        if (_sent == _total)
        {
            return false;
        }

        var requests = Read(session);
        while (_sent < _total && leadership.CanProposeChunk)
        {
            var chunk = EntryChunk.Create(state.Now, _total, _sent, Math.Min(settings.ChunkBytes, _total - _sent));
            _sent += _stream.Read(requests, chunk.AsSpan(EntryChunk.HeaderBytes));
            leadership.Propose(chunk);
            if (state.StagedString.IsActive)
            {
                state.StagedString.Step(chunk.Length);
            }
        }

        Unread(session);
        _isOpen = true;
        if (_sent == _total)
        {
            Release(session);
        }

        return true;
    }

    /// <summary>Tells the other nodes to discard the chunks, once the entry that references them has been proposed.</summary>
    private bool TryEnd(LeaderTerm leadership)
    {
        if (leadership.HasUnproposed)
        {
            return false;
        }

        leadership.Propose(EntryChunk.CreateEnd(state.Now));
        _isOpen = false;
        return true;
    }

    /// <summary>
    /// Cancels chunked replication and resumes the waiting clients. This happens when leadership is lost, when a node doesn't support
    /// chunks, or when the requests must be checked by the guards again.
    /// </summary>
    public void Cancel()
    {
        if (_session is { } session && _sent < _total)
        {
            Release(session);
        }

        _session = null;
        _waiting.ForEach(Release);
        _waiting.Clear();
    }

    private void Release(Session session) => holds.Release(session, Hold.Raft);

    private IReadOnlyList<RespRequest> Read(Session session)
    {
        if (session.Transaction is { } transaction)
        {
            return transaction.Requests;
        }

        session.Reader.TryRead(out _request[0]);
        return _request;
    }

    private void Unread(Session session)
    {
        if (session.Transaction is null)
        {
            session.Reader.Unread();
            _request[0] = default;
        }
    }
}
