using RaftNode.Server.Sessions;
using RaftNode.Store.Tables;

namespace RaftNode.Server.Features.PubSub;

/// <summary>Tracks client subscriptions of one kind: channels, patterns or shard channels.</summary>
/// <param name="guard">The guard that keeps the total subscription count.</param>
internal sealed class Subscriptions(SubscriberGuard guard)
{
    private readonly Dictionary<byte[], List<Session>> _names = new(BytesComparer.Instance);
    private readonly Dictionary<Session, HashSet<byte[]>> _sessions = [];

    /// <summary>Gets the subscribers of each channel or pattern.</summary>
    public IReadOnlyDictionary<byte[], List<Session>> Names => _names;

    /// <summary>Returns the number of channels or patterns that a client is subscribed to.</summary>
    public int GetCount(Session session) => _sessions.TryGetValue(session, out var names) ? names.Count : 0;

    /// <summary>Returns the channels or patterns that a client is subscribed to.</summary>
    public IReadOnlyCollection<byte[]> GetNames(Session session) => _sessions.TryGetValue(session, out var names) ? [.. names] : [];

    /// <summary>Returns the clients that are subscribed to a channel or pattern.</summary>
    public IReadOnlyList<Session> GetSubscribers(ReadOnlySpan<byte> name) =>
        _names.Count > 0 && _names.GetAlternateLookup<ReadOnlySpan<byte>>().TryGetValue(name, out var subscribers) ? subscribers : [];

    /// <summary>Subscribes a client to a channel or pattern. Does nothing if the client is already subscribed.</summary>
    public void Add(Session session, ReadOnlySpan<byte> name)
    {
        if (!_sessions.TryGetValue(session, out var names))
        {
            _sessions[session] = names = new HashSet<byte[]>(BytesComparer.Instance);
        }

        var copy = name.ToArray();
        if (!names.Add(copy))
        {
            return;
        }

        session.SubscriptionCount++;
        guard.Count++;
        if (!_names.TryGetValue(copy, out var subscribers))
        {
            _names[copy] = subscribers = [];
        }

        subscribers.Add(session);
    }

    /// <summary>Unsubscribes a client from a channel or pattern. Does nothing if the client isn't subscribed.</summary>
    public void Remove(Session session, ReadOnlySpan<byte> name)
    {
        var copy = name.ToArray();
        if (!_sessions.TryGetValue(session, out var names) || !names.Remove(copy))
        {
            return;
        }

        session.SubscriptionCount--;
        guard.Count--;
        if (names.Count == 0)
        {
            _sessions.Remove(session);
        }

        var subscribers = _names[copy];
        subscribers.Remove(session);
        if (subscribers.Count == 0)
        {
            _names.Remove(copy);
        }
    }

    public void RemoveAll(Session session)
    {
        foreach (var name in GetNames(session))
        {
            Remove(session, name);
        }
    }
}
