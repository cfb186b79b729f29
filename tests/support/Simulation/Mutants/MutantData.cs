using RaftNode.Commands;
using RaftNode.Persistence.Snapshots;
using RaftNode.Raft.Host;
using RaftNode.Raft.Host.Entries;
using RaftNode.Raft.Host.Retries;

namespace Simulation.Mutants;

/// <summary>A faulty state machine that applies log entries or snapshots incorrectly.</summary>
internal sealed class MutantData(IStateMachine data) : IStateMachine
{
    private bool _isUsed;
    private bool _isFirst = true;

    /// <summary>Gets a value indicating whether uncommitted data is kept when the state machine should be cleared for a rebuild.</summary>
    public bool SkipsClear { get; init; }

    /// <summary>Gets a value indicating whether the first entry after a snapshot is applied twice.</summary>
    public bool AppliesFirstTwice { get; init; }

    /// <summary>
    /// Gets a value indicating whether the stored replies used to deduplicate retries are lost when a snapshot is loaded.
    /// </summary>
    public bool LosesReplies { get; init; }

    public long Time => data.Time;

    public long Now => data.Now;

    public bool IsTakingSnapshot => data.IsTakingSnapshot;

    public bool IsSnapshotOverloaded => data.IsSnapshotOverloaded;

    public bool Prepare(ReadOnlyMemory<byte> payload) => data.Prepare(payload);

    public void Execute(ReadOnlyMemory<byte> payload, bool publish)
    {
        _isUsed = true;
        data.Execute(payload, publish);
        if (AppliesFirstTwice && _isFirst)
        {
            data.Execute(payload, publish);
        }

        _isFirst = false;
    }

    public void BeginSnapshot(ISnapshotTarget target, Action<SnapshotResult> done) => data.BeginSnapshot(target, done);

    public void StopSnapshot() => data.StopSnapshot();

    public ISnapshotLoad BeginLoad(Stream snapshot)
    {
        _isFirst = true;
        var load = data.BeginLoad(snapshot);
        return LosesReplies ? new MutantLoad(load, ExpireReplies) : load;
    }

    public void Clear()
    {
        if (!SkipsClear || !_isUsed)
        {
            data.Clear();
        }
    }

    /// <summary>Expires all stored replies by applying an entry for a fake client with a timestamp far in the future.</summary>
    private void ExpireReplies()
    {
        var effects = new Effects();
        var done = effects.Begin(database: 0);
        done.WriteArrayHeader(6);
        done.WriteBulkString("RAFT.DONE"u8);
        done.WriteBulkInteger(int.MaxValue);
        done.WriteBulkInteger(1);
        done.WriteBulkInteger(0);
        done.WriteBulkInteger(data.Time + (2 * RetryLimits.TombstoneTime));
        done.WriteBulkString("+OK\r\n"u8);
        var entry = new EntryWriter();
        entry.Add(effects, data.Time);
        data.Execute(entry.Seal(data.Time)[0], publish: false);
    }

    private sealed class MutantLoad(ISnapshotLoad load, Action ended) : ISnapshotLoad
    {
        public bool Step()
        {
            var hasMore = load.Step();
            if (!hasMore)
            {
                ended();
            }

            return hasMore;
        }

        public void Dispose() => load.Dispose();
    }
}
