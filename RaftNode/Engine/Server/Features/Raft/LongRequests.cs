using System.Text;
using RaftNode.Commands;
using RaftNode.Raft.Host;
using RaftNode.Raft.Host.Entries;
using RaftNode.Server.Sessions;
using RaftNode.Store.Keys;
using RedisLib.Resp;

namespace RaftNode.Server.Features.Raft;

/// <summary>
/// Sends long requests to the other members in chunks before they are executed, one request at a time. Other clients are served between the
/// chunks. The entry with the changes refers to them, and so commits as quickly as any.
/// </summary>
internal sealed class LongRequests(GroupView group, GroupSettings settings, Propagation propagation, StoreState state, ClientHolds holds)
{
    /// <summary>The longest request that members can put together again: an array holds little more.</summary>
    public const long MaxBytes = 2_000_000_000;

    private readonly List<Session> _waiting = [];

    /// <summary>The request that is being sent, which is read anew in each round.</summary>
    private readonly RespRequest[] _request = new RespRequest[1];
    private RequestStream _stream = new();
    private int _total;
    private int _sent;

    /// <summary>The client whose request is being sent, or has been and is executed next.</summary>
    private Session? _session;

    /// <summary>Whether the other members hold chunks.</summary>
    private bool _isOpen;

    /// <summary>Begins to copy the string of a request that sets one: <c>SET key value</c>, and that as part of RAFT.ONCE.</summary>
    public static void BeginCopy(in RespRequest request, StringAhead ahead)
    {
        var name = request.Count > OnceCommands.FirstInner && Ascii.EqualsIgnoreCase(request[0], "RAFT.ONCE"u8)
            ? OnceCommands.FirstInner
            : 0;
        if (request.Count >= name + 3 && Ascii.EqualsIgnoreCase(request[name], "SET"u8))
        {
            ahead.Begin(request.MemoryOf(name + 2), request[name + 1]);
        }
    }

    /// <summary>Whether this leader has sent a client's next request. It must then run, or the next one would be taken for it.</summary>
    public bool IsSent(Session session) => session == _session;

    /// <summary>Chunks have the request as it came, so those of ACL SETUSER would put passwords into the log.</summary>
    public bool NeedsChunks(Session session, Command command, in RespRequest request) =>
        IsLong(session, command, request) && !group.HasOlderMember
        && !Transaction.FlagsOf(session, command).Has(CommandFlags.Admin) && SecretArguments.Of(request, []).Count == 0;

    /// <summary>Holds a client until its next request is in the log.</summary>
    public void Add(Session session)
    {
        ClientHolds.Hold(session, Hold.Group);
        _waiting.Add(session);
    }

    /// <summary>Makes the changes of the request that was sent refer to its chunks.</summary>
    public void BeginExecution(Session session, in RespRequest request)
    {
        propagation.SentAhead = new SentStrings(session.Transaction?.Requests ?? [request]);
        _session = null;
    }

    /// <summary>Proposes the next chunks, as many as may wait to be agreed upon.</summary>
    /// <returns>Whether anything was proposed.</returns>
    public bool TryPropose()
    {
        if (_session is null && !_isOpen && _waiting.Count == 0)
        {
            return false;
        }

        if (group.Node?.Lead is not { } lead)
        {
            GiveUp();
            _isOpen = false;
            return false;
        }

        if (group.HasOlderMember)
        {
            GiveUp();
        }

        if (_session is null)
        {
            state.StringAhead.Clear();
        }

        return lead.MayProposeChunk
            && (_session is null && _isOpen ? TryEnd(lead) : (_session is not null || TryBegin()) && TrySend(lead, _session!));
    }

    public void Forget(Session session)
    {
        _waiting.Remove(session);
        _session = session == _session ? null : _session;
    }

    /// <summary>Whether a request is long. The cheap check comes first, since few are.</summary>
    private bool IsLong(Session session, Command command, in RespRequest request) => session.Transaction is { } transaction
        ? command.Name == Transaction.ExecName && !transaction.HasFailed && transaction.Bytes >= settings.LongRequestBytes
        : session.Reader.BufferBytes >= settings.LongRequestBytes && request.Bytes >= settings.LongRequestBytes;

    private bool TryBegin()
    {
        if (_waiting.Count == 0 || group.Node!.Snapshots.IsAwaited)
        {
            return false;
        }

        _session = _waiting[0];
        _waiting.RemoveAt(0);
        _stream = new RequestStream();
        _sent = 0;
        var requests = Read(_session);
        _total = (int)requests.Sum(static request => RequestStream.LengthOf(request, 0, request.Count));
        if (requests is [var request])
        {
            BeginCopy(request, state.StringAhead);
        }

        PutBack(_session);
        return true;
    }

    private bool TrySend(LeaderTerm lead, Session session)
    {
        if (_sent == _total)
        {
            return false;
        }

        var requests = Read(session);
        while (_sent < _total && lead.MayProposeChunk)
        {
            var chunk = EntryChunk.Create(state.Now, _total, _sent, Math.Min(settings.ChunkBytes, _total - _sent));
            _sent += _stream.Read(requests, chunk.AsSpan(EntryChunk.HeaderBytes));
            lead.Propose(chunk);
            if (state.StringAhead.IsBegun)
            {
                state.StringAhead.Step(chunk.Length);
            }
        }

        PutBack(session);
        _isOpen = true;
        if (_sent == _total)
        {
            Release(session);
        }

        return true;
    }

    /// <summary>Lets the members drop the chunks, once the entry that refers to them is proposed.</summary>
    private bool TryEnd(LeaderTerm lead)
    {
        if (lead.HasUnproposed)
        {
            return false;
        }

        lead.Propose(EntryChunk.End(state.Now));
        _isOpen = false;
        return true;
    }

    /// <summary>Resumes the waiting clients: another server leads, a member knows no chunks, or the guards are to judge anew.</summary>
    public void GiveUp()
    {
        if (_session is { } session && _sent < _total)
        {
            Release(session);
        }

        _session = null;
        _waiting.ForEach(Release);
        _waiting.Clear();
    }

    private void Release(Session session) => holds.Release(session, Hold.Group);

    private IReadOnlyList<RespRequest> Read(Session session)
    {
        if (session.Transaction is { } transaction)
        {
            return transaction.Requests;
        }

        session.Reader.TryRead(out _request[0]);
        return _request;
    }

    private void PutBack(Session session)
    {
        if (session.Transaction is null)
        {
            session.Reader.Unread();
            _request[0] = default;
        }
    }
}
