using System.Text;
using RaftNode.Commands;
using RaftNode.Server.Data;
using RaftNode.Server.Sessions;
using RaftNode.Store.Keys;

namespace RaftNode.Server.Features.Replication.Replica;

/// <summary>
/// Expires keys that clients wrote directly to a writable replica. The master doesn't know about these writes, so it never replicates their
/// expiration.
/// </summary>
internal sealed class LocalExpiry(StoreState state, IReadOnlyList<Keyspace> databases, KeyspaceEvents events) : IKeyObserver
{
    /// <summary>The base number of keys to check for expiration per tick. Checking this many keys takes about a millisecond.</summary>
    /// <remarks>The number of keys added since the last tick is checked on top of this, so that expiration keeps up with writes.</remarks>
    private const int KeysPerTick = 2000;

    /// <summary>Maps each queued key to whether it was last modified by a local client rather than by the master.</summary>
    private readonly Dictionary<(int Database, string Key), bool> _isLocal = [];
    private readonly Queue<(int Database, string Key)> _queue = [];
    private int _added;

    public void SetEnabled(bool isEnabled)
    {
        events.Unsubscribe(this);
        if (isEnabled)
        {
            events.Subscribe(this);
        }
        else
        {
            _isLocal.Clear();
            _queue.Clear();
        }
    }

    public void Tick()
    {
        for (var left = state.MayChange ? Math.Min(_queue.Count, KeysPerTick + _added) : 0; left > 0; left--)
        {
            // Looking up the key deletes it if it has expired.
            var name = _queue.Dequeue();
            var key = Encoding.Latin1.GetBytes(name.Key);
            if (_isLocal[name] && databases[name.Database].Inspect(key) is { IsNone: false } entry && entry.ExpiresAt != 0)
            {
                _queue.Enqueue(name);
            }
            else
            {
                _isLocal.Remove(name);
            }
        }

        _added = 0;
    }

    public void Changed(Keyspace keyspace, ReadOnlySpan<byte> key, IClient? changer)
    {
        var (name, isLocal) = ((keyspace.Number, Encoding.Latin1.GetString(key)), changer is Session { IsReplay: false });
        if (isLocal && _isLocal.TryAdd(name, true))
        {
            _queue.Enqueue(name);
            _added++;
        }
        else if (changer is not null && _isLocal.ContainsKey(name))
        {
            _isLocal[name] = isLocal;
        }
    }

    public void Expired(Keyspace keyspace, ReadOnlySpan<byte> key)
    {
    }

    public void Changed(Keyspace keyspace, Keyspace? replacement)
    {
        foreach (var name in _queue.Where(name => name.Database == keyspace.Number))
        {
            _isLocal[name] = false;
        }
    }
}
