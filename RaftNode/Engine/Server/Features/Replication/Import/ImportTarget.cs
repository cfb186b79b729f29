using RaftNode.Server.Features.Replication.Link;
using RaftNode.Server.Features.Replication.Shared;

namespace RaftNode.Server.Features.Replication.Import;

/// <summary>
/// Applies a master's snapshot and replication stream on the Raft leader, which proposes the resulting changes like any client write.
/// </summary>
internal sealed class ImportTarget(ServerContext server, ImportRecord record, ImportWindow window) : IReplicaTarget, IDisposable
{
    private readonly StreamExecutor _executor = new(server);
    private StagedSnapshot? _staged;

    public ReplicationPosition? Position => record.State.Position;

    public ReplicaCopy? Copy => ReplicaCopy.Create(server, Position, record.State.Source);

    /// <summary>
    /// Gets the committed offset to acknowledge to the master. Returns 0 if that offset has a different replication ID, because an offset
    /// from another history could wrongly satisfy a WAIT.
    /// </summary>
    public long AcknowledgedOffset => window.Committed.Position is { } committed && committed.Id == Position?.Id ? committed.Offset : 0;

    public bool IsReady =>
        server.Services.Raft.CanEvict && !server.State.IsPaused && window.HasCapacity && _staged is not { IsWritten: false };

    /// <summary>Gets the fraction of the snapshot that has been written to the Raft log, from 0 to 1.</summary>
    public double Progress => _staged?.Progress ?? (Position is null ? 0 : 1);

    public void Continue(string id, string source)
    {
        if (id != Position?.Id || source != record.State.Source)
        {
            record.Set(record.State with { Position = new ReplicationPosition(id, record.State.Offset), Source = source });
            server.Propagation.Complete();
        }
    }

    public IEnumerable<long> Load(Stream snapshot, ReplicationPosition position, string source)
    {
        var length = snapshot.Length;
        var staged = _staged = new StagedSnapshot(snapshot, server.Configuration);
        try
        {
            while (!staged.IsWritten)
            {
                yield return 0;
            }

            var auxiliary = staged.EndWriting();
            _executor.Database = 0;
            record.BeginLoad();
            server.Propagation.Complete();
            var unit = new StreamUnit();
            foreach (var batch in staged.Read())
            {
                unit.Begin(batch, isTransaction: false);
                _executor.Execute(unit);
                window.AddBytes(batch.Count);
                yield return (long)(staged.Progress * length);
            }

            _executor.SelectFrom(auxiliary);
            record.Set(record.State with { IsLoading = false, Position = position, Source = source, Database = _executor.Database });
            server.Propagation.Complete();
        }
        finally
        {
            Dispose();
        }
    }

    public void Apply(StreamUnit unit)
    {
        var changes = server.State.Changes;
        _executor.Database = record.State.Database;
        server.Propagation.IsBatching = true;
        try
        {
            _executor.Execute(unit);
            record.Advance(unit.Bytes.Length, _executor.Database);
            window.AddBytes(unit.Bytes.Length);
        }
        catch (NotAppliedException) when (server.State.Changes != changes)
        {
            // The transaction was partially applied, so resuming from the previous offset would apply commands twice. Force a full
            // resynchronization.
            record.Set(record.State with { Position = null });
            throw;
        }
        finally
        {
            server.Propagation.IsBatching = false;
            server.Propagation.Complete();
        }
    }

    /// <summary>Discards the snapshot that is being loaded, if any.</summary>
    public void Dispose()
    {
        _staged?.Dispose();
        _staged = null;
    }
}
