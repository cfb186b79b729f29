using RaftNode.Persistence.Rdb;
using RaftNode.Persistence.Snapshots;
using RaftNode.Raft.Core;
using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Wal;
using RaftNode.Raft.Wal.Snapshots;
using RaftNode.Telemetry.Logging;

namespace RaftNode.Raft.Host.Snapshots;

/// <summary>
/// Manages a node's Raft snapshots. It takes a snapshot when the log grows too large, sends snapshots to lagging followers, and installs
/// snapshots received from the leader.
/// </summary>
internal sealed class SnapshotManager(
    RaftCore core, LogApplier execution, IRaftLogWriter log, SnapshotStore store, BackgroundWork background,
    RaftContext context) : IDisposable
{
    /// <summary>The error reply to RAFT.SNAPSHOT while the disk can't be written to.</summary>
    public const string DiskUnavailableError = "ERR cannot take a snapshot because this node's disk is not writable";

    /// <summary>The delay before retrying a failed snapshot. An immediate retry would fail again if the disk is full.</summary>
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(5);

    private readonly SnapshotChunkReader _chunks = new(store, background);
    private readonly IncomingSnapshotFile _received = new(store, background);
    private readonly LogBacklog _backlog = new(context.Settings.RetainedLogBytes);
    private Action<string?>? _waiting;
    private SnapshotFile? _taking;
    private LogPosition? _installing;
    private TimeSpan _retryAt;
    private long _lastBytes;

    /// <summary>The position of a snapshot that couldn't be sent because its file is corrupt or unreadable.</summary>
    private LogPosition? _corrupt;

    /// <summary>
    /// Gets a value indicating whether a new entry must be appended before a corrupt snapshot can be replaced. Otherwise, a follower could
    /// mix chunks from two different files that have the same log position.
    /// </summary>
    public bool NeedsNewEntry => _corrupt == execution.Position;

    public SnapshotStore Store => store;

    public bool IsTaking => _taking is not null;

    /// <summary>Gets a value indicating whether the snapshot in progress is waiting for its entries to be committed.</summary>
    public bool IsAwaitingCommit => _taking is { IsApproved: false };

    public long Taken { get; private set; }

    public long Received { get; private set; }

    /// <summary>Requests a snapshot. The callback receives an error reply, or null on success.</summary>
    public void Request(Action<string?> done) => _waiting += done;

    /// <summary>Handles the snapshot effects of the Raft core by reading the chunks to send and storing the chunks received.</summary>
    public void ProcessEffects(RaftEffects effects)
    {
        foreach (var request in effects.SnapshotChunkRequests)
        {
            _chunks.Read(request, chunk => Send(request, chunk));
        }

        foreach (var chunk in effects.ReceivedSnapshotChunks)
        {
            _received.Write(chunk, error => Install(chunk.Content.Position, error));
        }

        if (effects.IsSnapshotNeeded && _waiting is null)
        {
            Request(static _ => { });
        }
    }

    public bool IsDue(TimeSpan now) => now >= _retryAt && !execution.HasPartialRequest && IsNeeded;

    /// <summary>
    /// Gets a value indicating whether a snapshot is about to start. Replication of a large request shouldn't begin while this is true.
    /// </summary>
    public bool IsImminent { get; private set; }

    public void Step(TimeSpan now)
    {
        CheckCommitted();
        if (_installing is { } installed && !execution.IsLoading)
        {
            EndInstalling(installed);
        }

        if (IsDue(now))
        {
            BeginTaking(now);
        }

        IsImminent = !IsTaking && now >= _retryAt && IsNeeded;
    }

    /// <summary>
    /// Handles a failed snapshot load by falling back to the previous snapshot. Throws if there is nothing to fall back to.
    /// </summary>
    public void LoadFailed(Exception error)
    {
        var position = _installing ?? core.Snapshot.Position;
        context.Logger.SnapshotUnusable(position.Index, error.Message);
        if (_installing is null)
        {
            throw new RdbException(
                $"Failed to load the snapshot at index {position.Index}, and the previous data was already discarded: {error.Message}. "
                    + "Restart the server",
                offset: 0);
        }

        _installing = null;
        core.SnapshotFailed(position);
        execution.Rebuild();
    }

    /// <summary>Cancels the snapshot in progress because the data is about to be replaced.</summary>
    public void Cancel() => context.Data.StopSnapshot();

    public void Dispose()
    {
        Cancel();
        CompleteRequests(DiskUnavailableError);
        _chunks.Dispose();
        _received.Dispose();
    }

    private bool IsNeeded => _waiting is not null || execution.BytesSinceSnapshot > Math.Max(context.Settings.SnapshotLogBytes, _lastBytes);

    private void Send(SnapshotChunkRequest request, SnapshotChunk? read)
    {
        // Don't resend a corrupt snapshot while its replacement is being written.
        if (read is { } chunk && !(IsTaking && chunk.Position == _corrupt))
        {
            core.SendSnapshotChunk(chunk);
            return;
        }

        core.SnapshotUnavailable(request.To);
        if (request.Position == core.Snapshot.Position && !IsTaking && _waiting is null)
        {
            _corrupt = request.Position;
            context.Logger.SnapshotUnusable(request.Position.Index, "the file is corrupt or unreadable. Taking a new snapshot");
            Request(static _ => { });
        }
    }

    private void CheckCommitted()
    {
        if (_taking is not { } file)
        {
            return;
        }

        if (!core.Has(file.Position))
        {
            Cancel();
        }
        else if (core.Commit >= file.Position.Index)
        {
            file.Approve();
        }
    }

    private void BeginTaking(TimeSpan now)
    {
        var position = execution.Position;
        if (IsTaking || context.Data.IsTakingSnapshot || execution.IsLoading || _installing is not null || NeedsNewEntry)
        {
            return;
        }

        if (position.Index <= core.Snapshot.Position.Index)
        {
            CompleteRequests(null);
            return;
        }

        var file = new SnapshotFile(store, core.GetSnapshotMetadata(position.Index));
        _taking = file;
        _retryAt = now + RetryDelay;
        var bytes = execution.BytesSinceSnapshot;
        var callbacks = _waiting;
        _waiting = null;
        context.Data.BeginSnapshot(file, result => EndTaking(file, result, bytes, callbacks));
    }

    private void EndTaking(SnapshotFile file, SnapshotResult result, long bytes, Action<string?>? callbacks)
    {
        _taking = null;
        if (result.IsSuccess)
        {
            _retryAt = TimeSpan.Zero;
            Taken++;
            _lastBytes = store.Latest?.DataLength ?? 0;
            execution.BytesSinceSnapshot -= bytes;
            execution.ReportApplied();
            core.SnapshotTaken(file.Position.Index);
            _backlog.Add(file.Position.Index, bytes);
            Compact();
            context.Logger.SnapshotTaken(file.Position.Index, _lastBytes);
            callbacks?.Invoke(null);
        }
        else
        {
            var error = result.Error?.Message ?? "the snapshot was canceled";
            context.Logger.SnapshotNotTaken(file.Position.Index, error);
            callbacks?.Invoke($"ERR failed to take a snapshot: {error}");
        }
    }

    private void CompleteRequests(string? error)
    {
        var waiting = _waiting;
        _waiting = null;
        waiting?.Invoke(error);
    }

    /// <summary>Compacts the log only up to the previous snapshot, so that no data is lost if the latest snapshot is corrupt.</summary>
    private void Compact()
    {
        _chunks.CloseAllExcept(core.Snapshot.Position);
        if (store.Previous is { } previous)
        {
            log.PostCompact(core.Compact(Math.Min(previous.Content.Position.Index, _backlog.CompactableIndex)));
        }
    }

    private void Install(LogPosition position, IOException? error)
    {
        if (error is not null)
        {
            context.Logger.SnapshotUnusable(position.Index, error.Message);
            core.SnapshotFailed(position);
            return;
        }

        Cancel();
        _installing = position;
        execution.BeginLoad(position);
    }

    private void EndInstalling(LogPosition position)
    {
        _installing = null;
        Received++;
        core.SnapshotInstalled(position);
        Compact();
        context.Logger.SnapshotInstalled(position.Index);
    }
}
