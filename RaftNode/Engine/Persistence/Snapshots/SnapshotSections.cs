using RaftNode.Persistence.Rdb;
using RaftNode.Store.Keys;

namespace RaftNode.Persistence.Snapshots;

/// <summary>Arranges snapshot sections that are written concurrently into file order.</summary>
/// <remarks>
/// The first section is output as it grows. Later sections are buffered in memory until the sections before them are complete.
/// </remarks>
internal sealed class SnapshotSections(Func<RdbBuffer> rent, bool compresses, StoreState state, int chunkBytes, int version)
{
    private readonly Queue<SnapshotSection> _sections = new();
    private readonly Queue<RdbBuffer> _ready = new();
    private SnapshotSection? _entries;

    /// <summary>Gets the current section for entries that are written in a single step.</summary>
    public SnapshotSection Entries
    {
        get
        {
            if (_entries is null)
            {
                _entries = Create();
                _sections.Enqueue(_entries);
            }

            return _entries;
        }
    }

    /// <summary>Starts a new section for a value that is written incrementally.</summary>
    public SnapshotSection Open()
    {
        _entries?.Complete();
        _entries = null;
        var section = Create();
        _sections.Enqueue(section);
        return section;
    }

    /// <summary>Completes the current entries section at the end of the snapshot.</summary>
    public void Complete()
    {
        _entries?.Complete();
        _entries = null;
    }

    /// <summary>Gets the next chunk of the RDB file, if one is ready.</summary>
    public bool TryTake(out RdbBuffer chunk)
    {
        while (_sections.TryPeek(out var first))
        {
            first.MoveTo(_ready);
            if (!first.IsComplete)
            {
                break;
            }

            _sections.Dequeue();
        }

        return _ready.TryDequeue(out chunk!);
    }

    private SnapshotSection Create() => new(rent, compresses, state, chunkBytes, version);
}
