using RaftNode.Persistence.Rdb;
using RaftNode.Persistence.Rdb.Types;
using RaftNode.Store.Keys;
using RaftNode.Store.Streams;
using RaftNode.Store.Values;

namespace RaftNode.Persistence.Snapshots;

/// <summary>
/// Incrementally writes a stream to a snapshot while the stream is being modified. The nodes are written first, followed by the pending
/// entries of each consumer group.
/// </summary>
/// <remarks>
/// Small parts, such as the metadata and the names of groups and consumers, are written up front. Each long list between those parts gets
/// its own section, which is filled later. Released IDs and idempotent producers are also written up front, because their order matters.
/// </remarks>
internal sealed class IncrementalStreamWriter : IIncrementalWriter, INodeSnapshot
{
    private readonly StreamValue _stream;
    private readonly Func<SnapshotSection> _open;
    private readonly SnapshotSection _nodeSection;
    private readonly StreamNode[] _nodes;
    private readonly HashSet<int> _ownedNodes = [];
    private readonly Queue<IncrementalGroupWriter> _groups = new();
    private int _next;

    /// <summary>Starts writing a stream.</summary>
    /// <param name="section">The section that receives the stream's nodes.</param>
    /// <param name="stream">The stream to write.</param>
    /// <param name="open">A callback that starts a new section at the end of the snapshot.</param>
    /// <param name="entriesPerStep">The maximum number of pending entries to write per step.</param>
    /// <param name="observer">The observer that frees consumer groups for which the snapshot is the last owner.</param>
    public IncrementalStreamWriter(
        SnapshotSection section, StreamValue stream, Func<SnapshotSection> open, int entriesPerStep, IStoreObserver observer)
    {
        (_stream, _open, _nodeSection, Section) = (stream, open, section, section);
        _nodes = stream.Nodes.Share(this);
        Section.Writer.WriteLength(_nodes.Length);
        ReserveSection();
        StreamDescriptor.WriteMetadata(Section.Writer, stream);
        var type = StreamDescriptor.GetRdbType(stream, Section.Writer.Version);
        foreach (var group in stream.Groups.All)
        {
            Open(group, type, entriesPerStep, observer);
            StreamDescriptor.WriteTrailer(Section.Writer, group, type, Section.FlushIfFull);
        }

        StreamDescriptor.WriteTrailer(Section.Writer, stream, type, Section.FlushIfFull);
    }

    /// <summary>Gets the final section, which follows the last list of nodes or pending entries.</summary>
    public SnapshotSection Section { get; private set; }

    public IStoredValue? Value => _stream;

    public bool Step()
    {
        if (_next < _nodes.Length)
        {
            WriteNode();
        }
        else if (!_nodeSection.IsComplete)
        {
            _nodeSection.Complete();
        }
        else if (_groups.TryPeek(out var group) && !group.Step())
        {
            _groups.Dequeue().Close();
        }

        return !_nodeSection.IsComplete || _groups.Count > 0;
    }

    public void Close()
    {
        _stream.Nodes.Unshare();
        foreach (var node in _ownedNodes)
        {
            _nodes[node].Free();
        }

        _ownedNodes.Clear();
        while (_groups.TryDequeue(out var group))
        {
            group.Close();
        }
    }

    public bool TryRetain(int node) => node >= _next && _ownedNodes.Add(node);

    private void WriteNode()
    {
        StreamDescriptor.WriteNode(_nodeSection.Writer, _nodes[_next].Id, _nodes[_next].Listpack);
        _nodeSection.FlushIfFull();
        if (_ownedNodes.Remove(_next))
        {
            _nodes[_next].Free();
        }

        _next++;
    }

    private void Open(StreamGroup group, RdbType type, int entriesPerStep, IStoreObserver observer)
    {
        var ids = new Dictionary<int, SnapshotSection>();
        StreamDescriptor.WriteHeader(Section.Writer, group);
        if (group.Pending.Count > 0)
        {
            _groups.Enqueue(new IncrementalGroupWriter(group, ReserveSection(), ids, entriesPerStep, observer));
        }

        Section.Writer.WriteLength(group.Consumers.All.Count);
        foreach (var consumer in group.Consumers.All)
        {
            StreamDescriptor.WriteHeader(Section.Writer, consumer, type);
            Section.FlushIfFull();
            if (consumer.Pending.Count > 0)
            {
                ids.Add(consumer.Number, ReserveSection());
            }
        }
    }

    /// <summary>
    /// Reserves the current section for a list that is written later, and starts a new section for the data that follows the list.
    /// </summary>
    private SnapshotSection ReserveSection()
    {
        var list = Section;
        Section = _open();
        return list;
    }
}
