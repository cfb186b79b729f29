using RaftNode.Persistence.Rdb.Types;
using RaftNode.Store.Keys;
using RaftNode.Store.Memory;
using RaftNode.Store.Packed;
using RaftNode.Store.Values;

namespace RaftNode.Persistence.Snapshots;

/// <summary>
/// Writes a list to a snapshot one node at a time while the list is being modified. The list copies nodes on write and transfers the
/// originals to this object.
/// </summary>
internal sealed class IncrementalListWriter : IIncrementalWriter, INodeSnapshot
{
    private readonly Quicklist _list;
    private readonly Address[] _nodes;
    private readonly HashSet<int> _ownedNodes = [];
    private int _next;

    public IncrementalListWriter(SnapshotSection section, Quicklist list)
    {
        Section = section;
        _list = list;
        _nodes = list.Share(this);
        section.Writer.WriteLength(_nodes.Length);
    }

    public SnapshotSection Section { get; }

    public IStoredValue? Value => _list;

    public bool Step()
    {
        ListDescriptor.WriteNode(Section.Writer, new Listpack(_nodes[_next]));
        Section.FlushIfFull();
        if (_ownedNodes.Remove(_next))
        {
            Listpack.Free(_nodes[_next]);
        }

        return ++_next < _nodes.Length;
    }

    public void Close()
    {
        _list.Unshare();
        foreach (var node in _ownedNodes)
        {
            Listpack.Free(_nodes[node]);
        }

        _ownedNodes.Clear();
    }

    public bool TryRetain(int node) => node >= _next && _ownedNodes.Add(node);
}
