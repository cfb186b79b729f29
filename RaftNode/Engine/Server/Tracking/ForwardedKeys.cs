using RaftNode.Store.Tables;

namespace RaftNode.Server.Tracking;

/// <summary>Tracks the keys of the requests that a follower has forwarded to the leader for one client.</summary>
/// <remarks>
/// Invalidations come from the follower's log and can arrive before the leader's reply. The client would then cache a stale reply forever,
/// so such a key is invalidated again after the reply.
/// </remarks>
internal sealed class ForwardedKeys
{
    private readonly Dictionary<byte[], int> _requestCounts = new(BytesComparer.Instance);
    private readonly HashSet<byte[]> _stale = new(BytesComparer.Instance);

    public void Add(byte[] key) => _requestCounts[key] = _requestCounts.GetValueOrDefault(key) + 1;

    public void MarkStale(byte[][] keys)
    {
        if (_requestCounts.Count > 0)
        {
            _stale.UnionWith(keys.Where(_requestCounts.ContainsKey));
        }
    }

    public void MarkAllStale() => _stale.UnionWith(_requestCounts.Keys);

    /// <summary>
    /// Removes the keys of a completed request and returns those that were invalidated while the request was outstanding.
    /// </summary>
    public byte[][] Remove(List<byte[]> keys)
    {
        byte[][] stale = [.. keys.Where(_stale.Contains).Distinct(BytesComparer.Instance)];
        foreach (var key in keys)
        {
            if (--_requestCounts[key] == 0)
            {
                _requestCounts.Remove(key);
                _stale.Remove(key);
            }
        }

        return stale;
    }
}
