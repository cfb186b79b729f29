using RaftNode.Store.Tables;

namespace RaftNode.Server.Tracking;

/// <summary>
/// The keys of a client's requests that are at the leader. Invalidations come from this follower's log and can overtake the leader's reply.
/// The client would then cache that reply for ever, so such a key is invalidated again behind the reply.
/// </summary>
internal sealed class ForwardedKeys
{
    private readonly Dictionary<byte[], int> _requestCounts = new(BytesComparer.Instance);
    private readonly HashSet<byte[]> _outdated = new(BytesComparer.Instance);

    public void Add(byte[] key) => _requestCounts[key] = _requestCounts.GetValueOrDefault(key) + 1;

    public void Outdate(byte[][] keys)
    {
        if (_requestCounts.Count > 0)
        {
            _outdated.UnionWith(keys.Where(_requestCounts.ContainsKey));
        }
    }

    public void OutdateAll() => _outdated.UnionWith(_requestCounts.Keys);

    /// <summary>Removes the keys of an answered request, and returns the outdated ones.</summary>
    public byte[][] Remove(List<byte[]> keys)
    {
        byte[][] outdated = [.. keys.Where(_outdated.Contains).Distinct(BytesComparer.Instance)];
        foreach (var key in keys)
        {
            if (--_requestCounts[key] == 0)
            {
                _requestCounts.Remove(key);
                _outdated.Remove(key);
            }
        }

        return outdated;
    }
}
