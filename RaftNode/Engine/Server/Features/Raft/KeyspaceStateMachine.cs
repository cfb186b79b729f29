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

/// <summary>The Raft state machine. Applies log entries to this server's keyspace, and saves and loads snapshots.</summary>
internal sealed class KeyspaceStateMachine(ServerContext server, RetryTable retries, RaftUsers users) : IStateMachine
{
    /// <summary>The name of the snapshot field that stores the timestamp of the latest applied entry, in Unix milliseconds.</summary>
    private const string TimeField = "raft-time";

    /// <summary>The name of the snapshot field that stores the cached replies used to deduplicate retried requests.</summary>
    private const string RetriesField = "raft-retries";

    /// <summary>
    /// The name of the snapshot field that stores each user's retry sessions. Snapshots from older versions don't have this field.
    /// </summary>
    private const string UserRetriesField = "raft-user-retries";

    /// <summary>
    /// The name of the snapshot field that stores the replicated ACL user changes. Snapshots from older versions don't have this field.
    /// </summary>
    private const string UsersField = "raft-users";

    /// <summary>The number of bytes of a large string to copy per step. Copying this amount takes less than a millisecond.</summary>
    private const int BytesPerStep = 1 << 20;

    private readonly StoreState _state = server.State;
    private readonly SnapshotRunner _snapshots = server.Snapshots;
    private readonly CommandContext _context = server.Context;
    private readonly EntryReader _reader = new();
    private readonly RespWriter _reply = new();

    private readonly Session _session = Session.CreateForReplay();

    public long Now => _state.Now;

    public long Time => _state.MinNow;

    public bool IsTakingSnapshot => _snapshots.IsRunning;

    public bool IsSnapshotOverloaded => server.Budget.IsExceededBy(_snapshots);

    public bool Prepare(ReadOnlyMemory<byte> payload)
    {
        if (!EntryReader.ReferencesChunks(payload.Span))
        {
            return false;
        }

        if (!_state.StagedString.IsActive)
        {
            _reader.Begin(payload);
            if (_reader.TryRead(out var request))
            {
                LargeRequests.BeginCopy(request, _state.StagedString);
            }
        }

        return _state.StagedString.IsActive && _state.StagedString.Step(BytesPerStep);
    }

    public void Execute(ReadOnlyMemory<byte> payload, bool publish)
    {
        // Apply committed ACL changes first, so that a subscriber whose access was revoked doesn't receive this entry's messages.
        users.ApplyCommitted();

        // Always apply entries in replay mode, regardless of the node's role at the start of this event loop iteration.
        using var replay = new ReplayScope(_state);
        server.Services.Publisher.IsMuted = !publish;
        _reader.Begin(payload);
        server.Meter.BeginBatch();
        _state.MinNow = Math.Max(_state.MinNow, _reader.Time);

        // An entry doesn't record transaction boundaries, so propagate the whole entry to replicas as one transaction.
        server.Propagation.IsBatching = true;
        while (_reader.TryRead(out var request))
        {
            Execute(request, _reader.Database);
        }

        server.Propagation.IsBatching = false;
        server.Propagation.Complete();
        _state.StagedString.Clear();
        server.Services.Publisher.IsMuted = false;
    }

    public void BeginSnapshot(ISnapshotTarget target, Action<SnapshotResult> done) => _snapshots.Begin(
        () => target,
        [
            .. RdbAuxiliaryFields.Create(_state, isAofBase: false),
            (TimeField, Time.ToString(CultureInfo.InvariantCulture)),
            (RetriesField, RetryTableCodec.EncodeShared(retries)),
            (UserRetriesField, RetryTableCodec.EncodeUsers(retries)),
            (UsersField, users.Executed.Text),
            .. server.Services.RaftFields.Where(field => field.Text.Length > 0).Select(field => (field.Name, field.Text)),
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
        _state.StagedString.Clear();
        _context.ClearAll();
        retries.Clear();
        users.Clear();
        foreach (var field in server.Services.RaftFields)
        {
            field.Text = "";
        }


        // Loading a snapshot doesn't signal changes to watched keys, so invalidate every active WATCH here.
        foreach (var session in server.Sessions.All.Where(session => session.GetState<KeyWatch>().IsActive))
        {
            session.GetState<KeyWatch>().IsBroken = true;
        }
    }

    private void Execute(RespRequest request, int database)
    {
        if ((uint)database >= (uint)_context.Databases.Count)
        {
            throw new EntryException($"A log entry uses database {database}, but this node has only {_context.Databases.Count} databases. "
                + "Set 'databases' to the same value as on the other nodes");
        }

        _session.Database = database;
        _reply.Clear();
        var error = server.Services.Dispatcher.Replay(_session, request, _reply);
        if (error is null && _reply.Written.Span is [(byte)'-', ..])
        {
            error = Encoding.UTF8.GetString(_reply.Written.Span).TrimEnd();
        }

        // If the group imported data from a newer Redis master, the log may contain commands from that newer version.
        if (error is not null
            && !CompatibilityCommands.TryExecute(request, new ReplayContext(server.Propagation, server.Services.Dispatcher, _session)))
        {
            throw new EntryException($"Failed to apply command '{Encoding.UTF8.GetString(request[0])}' from the Raft log: {error}");
        }
    }

    /// <summary>Loads an RDB snapshot incrementally, one batch of entries per step.</summary>
    private sealed class SnapshotLoad(Stream stream, RdbLoader loader, ServerContext server, RetryTable retries, RaftUsers users)
        : ISnapshotLoad
    {
        /// <summary>The number of entries to load per step. A batch of this size takes about 0.1 ms.</summary>
        private const int EntriesPerStep = 256;

        public bool Step()
        {
            if (loader.Load(EntriesPerStep))
            {
                return true;
            }

            try
            {
                var state = server.State;
                state.MinNow = Math.Max(state.MinNow, long.Parse(loader.Auxiliary[TimeField], CultureInfo.InvariantCulture));
                users.Load(UserChanges.Parse(loader.Auxiliary.GetValueOrDefault(UsersField, "")));
                RetryTableCodec.Decode(loader.Auxiliary[RetriesField], loader.Auxiliary.GetValueOrDefault(UserRetriesField), retries);
                foreach (var field in server.Services.RaftFields)
                {
                    field.Text = loader.Auxiliary.GetValueOrDefault(field.Name, "");
                }

                return false;
            }
            catch (Exception error) when (error is KeyNotFoundException or FormatException or OverflowException or RuleException)
            {
                throw new RdbException($"The file is not a valid Raft snapshot: {error.Message}", loader.Position);
            }
        }

        public void Dispose() => stream.Dispose();
    }
}
