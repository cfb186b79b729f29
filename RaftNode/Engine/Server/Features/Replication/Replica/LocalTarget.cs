using System.Security.Cryptography;
using RaftNode.Persistence.Rdb;
using RaftNode.Server.Core;
using RaftNode.Server.Features.Replication.Link;
using RaftNode.Server.Features.Replication.Shared;
using RaftNode.Store.Keys;
using RaftNode.Store.Scripts;
using RaftNode.Telemetry.Logging;

namespace RaftNode.Server.Features.Replication.Replica;

/// <summary>Applies a master's snapshot and replication stream to a standalone server's data.</summary>
internal sealed class LocalTarget(ServerContext server, IDownstream downstream) : IReplicaTarget
{
    /// <summary>The number of entries to load per step. A batch of this size takes about 0.1 ms.</summary>
    private const int EntriesPerStep = 256;

    private readonly StreamExecutor _executor = new(server);
    private readonly StoreState _state = server.State;

    /// <summary>Gets or sets the identity of the master that the data came from, or null after REPLICAOF.</summary>
    public string? Source { get; set; }

    public int Database => _executor.Database;

    public ReplicationPosition? Position => downstream.HasHistory ? downstream.Position : null;

    public ReplicaCopy? Copy => ReplicaCopy.Create(server, Position, Source);

    public long AcknowledgedOffset => downstream.Position.Offset;

    /// <summary>
    /// Gets whether more replicated data can be applied. The stream is paused during CLIENT PAUSE and while the AOF can't be written.
    /// </summary>
    public bool IsReady => server.IsLoading || _state.MayChange;

    public void Continue(string id, string source)
    {
        downstream.Continue(id);
        Source = source;
    }

    /// <summary>Loads the snapshot into temporary databases, so that the existing data is preserved if loading fails.</summary>
    public IEnumerable<long> Load(Stream snapshot, ReplicationPosition position, string source)
    {
        Keyspace[] loaded = [.. server.Databases.Select(database => new Keyspace(_state, database.Number))];
        try
        {
            var loader = new RdbLoader(snapshot, loaded, _state, server.Configuration.Store, server.Configuration.Rdb)
            {
                KeepsExpired = true,
                Libraries = new ScriptSources(),
            };
            while (LoadBatch(loader))
            {
                yield return loader.Position;
            }

            _executor.SelectFrom(loader.Auxiliary);
            Adopt(loaded, loader);
            downstream.Restart(position);
            Source = source;
        }
        finally
        {
            Array.ForEach(loaded, database => database.Free());
        }
    }

    public void Apply(StreamUnit unit)
    {
        try
        {
            _executor.Execute(unit);
        }
        catch (NotAppliedException)
        {
            // The transaction may be partially applied, so the data no longer matches any other server. Change the replication ID to force
            // a full resynchronization.
            var id = RandomNumberGenerator.GetHexString(ServerIdentity.RunIdLength, lowercase: true);
            downstream.Restart(downstream.Position with { Id = id });
            throw;
        }

        downstream.Relay(unit.Bytes);
        server.Services.Dispatcher.ServeReady();
    }

    private bool LoadBatch(RdbLoader loader)
    {
        using var replay = new ReplayScope(_state);
        return loader.Load(EntriesPerStep);
    }

    private void Adopt(Keyspace[] loaded, RdbLoader loader)
    {
        server.Snapshots.Stop();
        foreach (var (database, replacement) in server.Databases.Zip(loaded))
        {
            server.KeyspaceEvents.Changed(database, replacement);
            server.Blocked.DatabaseReplacing(database, replacement);
            _state.Changes += database.Count + (long)replacement.Count;
            database.Swap(replacement);
        }

        _state.Libraries.Clear();
        foreach (var library in loader.Libraries.All)
        {
            _state.Libraries.Add(library);
        }

        // Clear the old keys before the next snapshot starts. Otherwise, that snapshot would have to examine each of them.
        Array.ForEach(loaded, old => old.Clear());
        server.Services.Storage.DataReplaced();
        foreach (var adaptation in loader.Corrections)
        {
            server.Log.DataAdapted("The master's snapshot", adaptation);
        }
    }
}
