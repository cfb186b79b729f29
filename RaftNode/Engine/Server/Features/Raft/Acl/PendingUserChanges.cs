using RaftNode.Acl;
using RaftNode.Raft.Core.Log;

namespace RaftNode.Server.Features.Raft.Acl;

/// <summary>The user changes that are executed but not known to be committed, numbered in log order.</summary>
internal sealed class PendingUserChanges
{
    private readonly Queue<(UserChanges Users, string[] Names)> _changes = new();

    /// <summary>The log positions of the oldest changes. The newest have none until they are in the log.</summary>
    private readonly Queue<LogPosition> _positions = new();

    /// <summary>The number of each user's latest pending change.</summary>
    private readonly Dictionary<string, long> _latest = new(StringComparer.Ordinal);
    private long _lastInherited;

    public bool IsEmpty => _changes.Count == 0;

    /// <summary>The number of the latest change.</summary>
    public long Last { get; private set; }

    /// <summary>The number up to which changes are committed or dropped.</summary>
    public long Settled => Last - _changes.Count;

    /// <summary>Whether a change comes from an earlier term, whose leader may have committed and acknowledged it.</summary>
    public bool HasInherited => _lastInherited > Settled;

    /// <summary>The log position of the oldest change, or null if there is none or it isn't in the log yet.</summary>
    public LogPosition? NextPosition => _positions.TryPeek(out var position) ? position : null;

    public bool Affect(string name) => _latest.ContainsKey(name);

    /// <summary>Adds a change.</summary>
    /// <param name="users">The group's users after the change.</param>
    /// <param name="names">The users that it changes.</param>
    /// <param name="isProposed">Whether this node has proposed it, as opposed to having read it from the log.</param>
    public void Add(UserChanges users, string[] names, bool isProposed)
    {
        _changes.Enqueue((users, names));
        Last++;
        _lastInherited = isProposed || names.Length == 0 ? _lastInherited : Last;
        Array.ForEach(names, name => _latest[name] = Last);
    }

    /// <summary>Records that all changes so far are in the log, at or before a position.</summary>
    public void Place(LogPosition position)
    {
        while (_positions.Count < _changes.Count)
        {
            _positions.Enqueue(position);
        }
    }

    /// <summary>Removes the oldest change.</summary>
    public (UserChanges Users, string[] Names) Take()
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
