using RaftNode.Acl;
using RaftNode.Raft.Core.Log;

namespace RaftNode.Server.Features.Raft.Acl;

/// <summary>
/// A queue of ACL user changes that have been executed but aren't yet known to be committed. Changes are numbered in log order.
/// </summary>
internal sealed class PendingUserChanges
{
    private readonly Queue<(UserChanges Users, string[] Names)> _changes = new();

    /// <summary>
    /// The log positions of the pending changes, oldest first. The newest changes have no position until they are appended to the log.
    /// </summary>
    private readonly Queue<LogPosition> _positions = new();

    /// <summary>Maps each user name to the sequence number of that user's latest pending change.</summary>
    private readonly Dictionary<string, long> _latest = new(StringComparer.Ordinal);
    private long _lastInherited;

    public bool IsEmpty => _changes.Count == 0;

    /// <summary>Gets the sequence number of the latest change.</summary>
    public long Last { get; private set; }

    /// <summary>Gets the sequence number up to which all changes have been committed or discarded.</summary>
    public long Settled => Last - _changes.Count;

    /// <summary>
    /// Gets whether any pending change was replayed from the log rather than proposed by this node. A previous leader may already have
    /// committed and acknowledged such a change.
    /// </summary>
    public bool HasInherited => _lastInherited > Settled;

    /// <summary>
    /// Gets the log position of the oldest pending change, or null if there is no such change or it isn't in the log yet.
    /// </summary>
    public LogPosition? NextPosition => _positions.TryPeek(out var position) ? position : null;

    public bool Affects(string name) => _latest.ContainsKey(name);

    /// <summary>Adds a pending change.</summary>
    /// <param name="users">The group's ACL users after the change.</param>
    /// <param name="names">The names of the changed users.</param>
    /// <param name="isProposed">Whether this node proposed the change instead of replaying it from the log.</param>
    public void Add(UserChanges users, string[] names, bool isProposed)
    {
        _changes.Enqueue((users, names));
        Last++;
        _lastInherited = isProposed || names.Length == 0 ? _lastInherited : Last;
        Array.ForEach(names, name => _latest[name] = Last);
    }

    /// <summary>Assigns the given log position to every pending change that doesn't have a position yet.</summary>
    public void AssignPosition(LogPosition position)
    {
        while (_positions.Count < _changes.Count)
        {
            _positions.Enqueue(position);
        }
    }

    /// <summary>Removes and returns the oldest pending change.</summary>
    public (UserChanges Users, string[] Names) Dequeue()
    {
        _positions.Dequeue();
        var change = _changes.Dequeue();
        foreach (var name in change.Names.Where(name => _latest.GetValueOrDefault(name) == Settled))
        {
            _latest.Remove(name);
        }

        return change;
    }

    public void Clear()
    {
        _changes.Clear();
        _positions.Clear();
        _latest.Clear();
    }
}
