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
internal sealed class OpenList : IOpenValue, INodeSnapshot
{
    private readonly Quicklist _list;
    private readonly Address[] _nodes;
    private readonly HashSet<int> _own = [];
    private int _next;

    public OpenList(SnapshotSection section, Quicklist list)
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
        ListDescription.WriteNode(Section.Writer, new Listpack(_nodes[_next]));
        Section.Cut();
        if (_own.Remove(_next))
        {
            Listpack.Free(_nodes[_next]);
        }

        return ++_next < _nodes.Length;
    }

    public void Close()
    {
        _list.Unshare();
        foreach (var node in _own)
        {
            Listpack.Free(_nodes[node]);
        }

        _own.Clear();
    }

    public bool Keeps(int node) => node >= _next && _own.Add(node);
}
