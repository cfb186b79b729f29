using RaftNode.Raft.Host;
using RaftNode.Raft.Host.Leases;
using RaftNode.Server.Sessions;
using RaftNode.Server.Tracking;

namespace RaftNode.Server.Features.Raft.Caches;

/// <summary>
/// Tracks the near caches opened during this leader's term. When a cache's connection closes, the cache is kept until its lease expires.
/// </summary>
internal sealed class LeasedCaches(KeyTracking tracking, OutputBuffers outputs, RaftHostSettings settings)
{
    private readonly List<LeasedCache> _caches = [];
    private readonly Dictionary<string, MissAllowance> _allowances = new(StringComparer.Ordinal);

    public int Count => _caches.Count;

    public int LeaseCount => _caches.Count(static cache => cache.HasLease);

    /// <summary>
    /// Detaches the near cache from a connection that was closed or reset. The cache is kept because the client may not have noticed yet
    /// and may still be reading from it.
    /// </summary>
    public static void Forget(Session session)
    {
        var client = RaftSession.Get(session);
        client.Cache?.Owner = null;
        client.Cache = null;
    }

    /// <summary>
    /// Returns whether a connection receives ordinary CLIENT TRACKING invalidations. These look the same as leased cache invalidations, but
    /// writes don't wait for them.
    /// </summary>
    public bool HasPlainTracking(Session session) => tracking.SendsTo(session);

    public void Open(Session owner, RaftHost node)
    {
        var client = RaftSession.Get(owner);
        var allowance = _allowances.GetValueOrDefault(owner.User.Name)
            ?? (_allowances[owner.User.Name] = new MissAllowance(refillTime: 2 * settings.LeasePenalty));
        client.Cache = new LeasedCache(owner, node, outputs, new LeasePenalty(settings.LeasePenalty, allowance));
        client.HasOpenedCache = true;
        _caches.Add(client.Cache);
        tracking.Add(client.Cache, owner);
    }

    /// <summary>Removes the caches that have no connection and no active lease.</summary>
    public void RemoveExpired()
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

    /// <summary>
    /// Closes all near caches when the leader's term ends, because they wouldn't receive invalidations for the next leader's writes.
    /// </summary>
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
