using System.Globalization;
using System.Text;
using RaftNode.Acl;
using RaftNode.Commands;
using RaftNode.Persistence.Rdb;
using RaftNode.Persistence.Snapshots;
using RaftNode.Raft.Host;
using RaftNode.Raft.Host.Entries;
using RaftNode.Raft.Host.Retries;
using RaftNode.Server.Data;
using RaftNode.Server.Features.Raft.Acl;
using RaftNode.Server.Replay;
using RaftNode.Server.Sessions;
using RaftNode.Store.Keys;
using RedisLib.Resp;

namespace RaftNode.Server.Features.Raft;

/// <summary>The keys of this server as the data that the members of a group have in common.</summary>
internal sealed class GroupData(ServerContext server, RetryTable retries, GroupUsers users) : IGroupData
{
    /// <summary>The field of a snapshot with the time of the latest entry in it, in milliseconds of Unix time.</summary>
    private const string TimeField = "raft-time";

    /// <summary>The field with the replies to numbered requests.</summary>
    private const string RetriesField = "raft-retries";

    /// <summary>The field with each user's retry sessions. Snapshots of older versions lack it.</summary>
    private const string UserRetriesField = "raft-user-retries";

    /// <summary>The field with the users that the group has changed. Snapshots of older versions lack it.</summary>
    private const string UsersField = "raft-users";

    /// <summary>So many bytes are copied in less than a millisecond.</summary>
    private const int BytesAtOnce = 1 << 20;

    private readonly StoreState _state = server.State;
    private readonly SnapshotTaker _snapshots = server.Snapshots;
    private readonly CommandContext _context = server.Context;
    private readonly EntryReader _reader = new();
    private readonly RespWriter _reply = new();

    private readonly Session _session = Session.OfLog();

    public long Now => _state.Now;

    public long Time => _state.LeastNow;

    public bool IsTakingSnapshot => _snapshots.IsRunning;

    public bool IsSnapshotOverloaded => server.Budget.IsExceededBy(_snapshots);

    public bool CopySome(ReadOnlyMemory<byte> payload)
    {
        if (!EntryReader.NamesChunks(payload.Span))
        {
            return false;
        }

        if (!_state.StringAhead.IsBegun)
        {
            _reader.Begin(payload);
            if (_reader.TryRead(out var request))
            {
                LongRequests.BeginCopy(request, _state.StringAhead);
            }
        }

        return _state.StringAhead.IsBegun && _state.StringAhead.Step(BytesAtOnce);
    }

    public void Execute(ReadOnlyMemory<byte> payload, bool isNews)
    {
        // A subscriber that an earlier entry has revoked must not get the messages of this one.
        users.ApplyCommitted();

        // Entries always run as a replay, whatever role the server had when the round began.
        using var replay = new ReplayScope(_state);
        server.Services.Publisher.IsMuted = !isNews;
        _reader.Begin(payload);
        server.Meter.BeginBatch();
        _state.LeastNow = Math.Max(_state.LeastNow, _reader.Time);

        // An entry does not show where its transactions end, so replicas get all of it as one.
        server.Propagation.IsGathering = true;
        while (_reader.TryRead(out var request))
        {
            Execute(request, _reader.Database);
        }

        server.Propagation.IsGathering = false;
        server.Propagation.Complete();
        _state.StringAhead.Clear();
        server.Services.Publisher.IsMuted = false;
    }

    public void BeginSnapshot(ISnapshotTarget target, Action<SnapshotResult> done) => _snapshots.Begin(
        () => target,
        [
            .. RdbAuxiliaryFields.Of(_state, isAofBase: false),
            (TimeField, Time.ToString(CultureInfo.InvariantCulture)),
            (RetriesField, RetryTableCodec.EncodeShared(retries)),
            (UserRetriesField, RetryTableCodec.EncodeUsers(retries)),
            (UsersField, users.Executed.Text),
            .. server.Services.GroupFields.Where(field => field.Text.Length > 0).Select(field => (field.Name, field.Text)),
        ],
        done);

    public void StopSnapshot() => _snapshots.Stop();

    public ISnapshotLoad BeginLoad(Stream snapshot)
    {
        Clear();
        var settings = server.Configuration;
        var loader = new RdbLoader(snapshot, _context.Databases, _state, settings.Store, settings.Rdb) { KeepsExpired = true };
        return new SnapshotLoad(snapshot, loader, server, retries, users);
    }

    public void Clear()
    {
        _reader.Clear();
        _state.StringAhead.Clear();
        _context.ClearAll();
        retries.Clear();
        users.Clear();
        foreach (var field in server.Services.GroupFields)
        {
            field.Text = "";
        }


        // Loading a snapshot raises no events for watched keys.
        foreach (var session in server.Sessions.All.Where(session => session.Kept<KeyWatch>().IsOn))
        {
            session.Kept<KeyWatch>().IsBroken = true;
        }
    }

    private void Execute(RespRequest request, int database)
    {
        if ((uint)database >= (uint)_context.Databases.Count)
        {
            throw new EntryException($"An entry of the log is for database {database}, and this server has {_context.Databases.Count}: "
                + "set databases as the other members have it");
        }

        _session.Database = database;
        _reply.Clear();
        var problem = server.Services.Dispatcher.Replay(_session, request, _reply);
        if (problem is null && _reply.Written.Span is [(byte)'-', ..])
        {
            problem = Encoding.UTF8.GetString(_reply.Written.Span).TrimEnd();
        }

        // The log of a group that has followed a newer master may have its commands.
        if (problem is not null
            && !NewerCommands.TryExecute(request, new ReplayedData(server.Propagation, server.Services.Dispatcher, _session)))
        {
            throw new EntryException($"'{Encoding.UTF8.GetString(request[0])}' of an entry of the log cannot be executed: {problem}");
        }
    }

    /// <summary>An RDB file that is read some entries at a time.</summary>
    private sealed class SnapshotLoad(Stream stream, RdbLoader loader, ServerContext server, RetryTable retries, GroupUsers users)
        : ISnapshotLoad
    {
        /// <summary>The number of entries in a step: so many take about a tenth of a millisecond.</summary>
        private const int EntriesInStep = 256;

        public bool Step()
        {
            if (loader.Load(EntriesInStep))
            {
                return true;
            }

            try
            {
                var state = server.State;
                state.LeastNow = Math.Max(state.LeastNow, long.Parse(loader.Auxiliary[TimeField], CultureInfo.InvariantCulture));
                users.Load(UserChanges.Parse(loader.Auxiliary.GetValueOrDefault(UsersField, "")));
                RetryTableCodec.Decode(loader.Auxiliary[RetriesField], loader.Auxiliary.GetValueOrDefault(UserRetriesField), retries);
                foreach (var field in server.Services.GroupFields)
                {
                    field.Text = loader.Auxiliary.GetValueOrDefault(field.Name, "");
                }

                return false;
            }
            catch (Exception problem) when (problem is KeyNotFoundException or FormatException or OverflowException or RuleException)
            {
                throw new RdbException($"It is no snapshot of a Raft group: {problem.Message}", loader.Position);
            }
        }

        public void Dispose() => stream.Dispose();
    }
}
