using RaftNode.Persistence.Rdb;
using RaftNode.Persistence.Rdb.Types;
using RaftNode.Store.Keys;
using RaftNode.Store.Streams;
using RaftNode.Store.Values;

namespace RaftNode.Persistence.Snapshots;

/// <summary>
/// A stream that is written little by little while it changes: node by node, as a list is, and then the pending entries of each group.
/// </summary>
/// <remarks>
/// Short parts are written at the beginning: facts, and the names of groups and consumers. Each list between them has a section that it
/// fills later. Released IDs and idempotent producers are also written at the beginning, because their order matters.
/// </remarks>
internal sealed class OpenStream : IOpenValue, INodeSnapshot
{
    private readonly StreamValue _stream;
    private readonly Func<SnapshotSection> _open;
    private readonly SnapshotSection _nodeSection;
    private readonly StreamNode[] _nodes;
    private readonly HashSet<int> _own = [];
    private readonly Queue<OpenGroup> _groups = new();
    private int _next;

    /// <summary>Begins.</summary>
    /// <param name="section">Takes the nodes.</param>
    /// <param name="stream">The stream.</param>
    /// <param name="open">Begins a section behind the last one.</param>
    /// <param name="entriesAtOnce">The number of pending entries that a step writes.</param>
    /// <param name="observer">Receives the groups that have no other owner any more.</param>
    public OpenStream(SnapshotSection section, StreamValue stream, Func<SnapshotSection> open, int entriesAtOnce, IStoreObserver observer)
    {
        (_stream, _open, _nodeSection, Section) = (stream, open, section, section);
        _nodes = stream.Nodes.Share(this);
        Section.Writer.WriteLength(_nodes.Length);
        LeaveList();
        StreamDescription.WriteFacts(Section.Writer, stream);
        var type = StreamDescription.FileTypeOf(stream, Section.Writer.Version);
        foreach (var group in stream.Groups.All)
        {
            Open(group, type, entriesAtOnce, observer);
            StreamDescription.WriteTail(Section.Writer, group, type, Section.Cut);
        }

        StreamDescription.WriteTail(Section.Writer, stream, type, Section.Cut);
    }

    /// <summary>The section behind the last list.</summary>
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
        foreach (var node in _own)
        {
            _nodes[node].Free();
        }

        _own.Clear();
        while (_groups.TryDequeue(out var group))
        {
            group.Close();
        }
    }

    public bool Keeps(int node) => node >= _next && _own.Add(node);

    private void WriteNode()
    {
        StreamDescription.WriteNode(_nodeSection.Writer, _nodes[_next].Id, _nodes[_next].Listpack);
        _nodeSection.Cut();
        if (_own.Remove(_next))
        {
            _nodes[_next].Free();
        }

        _next++;
    }

    private void Open(StreamGroup group, RdbType type, int entriesAtOnce, IStoreObserver observer)
    {
        var ids = new Dictionary<int, SnapshotSection>();
        StreamDescription.WriteHead(Section.Writer, group);
        if (group.Pending.Count > 0)
        {
            _groups.Enqueue(new OpenGroup(group, LeaveList(), ids, entriesAtOnce, observer));
        }

        Section.Writer.WriteLength(group.Consumers.All.Count);
        foreach (var consumer in group.Consumers.All)
        {
            StreamDescription.WriteHead(Section.Writer, consumer, type);
            Section.Cut();
            if (consumer.Pending.Count > 0)
            {
                ids.Add(consumer.Number, LeaveList());
            }
        }
    }

    /// <summary>Leaves the section to a list that follows, and begins another one for what stands behind that.</summary>
    private SnapshotSection LeaveList()
    {
        var list = Section;
        Section = _open();
        return list;
    }
}
