using RaftNode.Raft.Host;
using RaftNode.Raft.Host.Leases;
using RaftNode.Server.Sessions;
using RaftNode.Server.Tracking;

namespace RaftNode.Server.Features.Raft.Caches;

/// <summary>The near caches of this leader's term. A cache outlives its connection by the rest of its lease.</summary>
internal sealed class LeasedCaches(KeyTracking tracking, Outputs outputs, GroupSettings settings)
{
    private readonly List<LeasedCache> _caches = [];
    private readonly Dictionary<string, MissAllowance> _allowances = new(StringComparer.Ordinal);

    public int Count => _caches.Count;

    public int LeaseCount => _caches.Count(static cache => cache.HasLease);

    /// <summary>Notes that a connection has ended or was reset. Its client may not know that yet, and go on reading its cache.</summary>
    public static void Forget(Session session)
    {
        var client = GroupSession.Of(session);
        client.Cache?.Owner = null;
        client.Cache = null;
    }

    /// <summary>Whether a connection gets plain invalidations. They look like those of a cache, but no write waits for them.</summary>
    public bool HasPlainTracking(Session session) => tracking.SendsTo(session);

    public void Open(Session owner, GroupNode node)
    {
        var client = GroupSession.Of(owner);
        var allowance = _allowances.GetValueOrDefault(owner.User.Name)
            ?? (_allowances[owner.User.Name] = new MissAllowance(refillTime: 2 * settings.LeasePenalty));
        client.Cache = new LeasedCache(owner, node, outputs, new LeasePenalty(settings.LeasePenalty, allowance));
        client.HasOpenedCache = true;
        _caches.Add(client.Cache);
        tracking.Add(client.Cache, owner);
    }

    /// <summary>Removes the caches that have neither a connection nor a lease.</summary>
    public void RemoveEnded()
    {
        for (var i = _caches.Count - 1; i >= 0; i--)
        {
            if (_caches[i] is { Owner: null, HasLease: false })
            {
                tracking.Remove(_caches[i]);
                _caches.RemoveAt(i);
            }
        }
    }

    /// <summary>Closes all caches at the end of the term, since they would miss the changes of the next leader.</summary>
    public void CloseAll()
    {
        foreach (var cache in _caches)
        {
            tracking.Remove(cache);
            if (cache.Owner is { IsClosed: false } owner)
            {
                Forget(owner);
                outputs.CloseAfterReply(owner);
            }
        }

        _caches.Clear();
        _allowances.Clear();
    }
}
