using RaftNode.Commands.Keys;
using RaftNode.Server.Sessions;

namespace RaftNode.Server.Features.PubSub;

/// <summary>Delivers pub/sub messages to subscribers. See https://redis.io/docs/latest/develop/interact/pubsub/</summary>
internal sealed class Publisher(OutputBuffers outputs, SubscriberGuard guard) : IPublisher
{
    /// <summary>
    /// Gets or sets whether messages are discarded instead of delivered. This prevents messages that were already published from being
    /// delivered again.
    /// </summary>
    public bool IsMuted { get; set; }

    public Subscriptions Channels { get; } = new(guard);

    public Subscriptions Patterns { get; } = new(guard);

    public Subscriptions ShardChannels { get; } = new(guard);

    /// <summary>Returns the number of channels and patterns that a client is subscribed to.</summary>
    public int GetCount(Session session) => Channels.GetCount(session) + Patterns.GetCount(session);

    public (int Channels, int Patterns) Counts => (Channels.Names.Count + ShardChannels.Names.Count, Patterns.Names.Count);

    public (int Channels, int Patterns, int ShardChannels) GetCounts(Session session) =>
        (Channels.GetCount(session), Patterns.GetCount(session), ShardChannels.GetCount(session));

    public IEnumerable<(byte[] Name, bool IsPattern)> GetSubscriptions(Session session) =>
        from kind in (Subscriptions[])[Channels, ShardChannels, Patterns]
        from name in kind.GetNames(session)
        select (name, kind == Patterns);

    public int CountSubscribers(ReadOnlySpan<byte> channel, bool isSharded)
    {
        if (isSharded)
        {
            return ShardChannels.GetSubscribers(channel).Count;
        }

        var count = Channels.GetSubscribers(channel).Count;
        foreach (var (pattern, sessions) in Patterns.Names)
        {
            count += Glob.Matches(pattern, channel) ? sessions.Count : 0;
        }

        return count;
    }

    /// <summary>Publishes a message to a channel and returns the number of subscribers that received it.</summary>
    public int Publish(ReadOnlySpan<byte> channel, ReadOnlySpan<byte> message) => Publish(channel, message, filter: null);

    public int Publish(ReadOnlySpan<byte> channel, ReadOnlySpan<byte> message, Func<Session, bool>? filter)
    {
        IReadOnlyList<Session> Filter(IReadOnlyList<Session> all) => filter is null ? all : [.. all.Where(filter)];
        var count = Deliver(Filter(Channels.GetSubscribers(channel)), "message"u8, pattern: null, channel, message);
        foreach (var (pattern, sessions) in Patterns.Names)
        {
            if (Glob.Matches(pattern, channel))
            {
                count += Deliver(Filter(sessions), "pmessage"u8, pattern, channel, message);
            }
        }

        return count;
    }

    /// <summary>Publishes a message to a shard channel and returns the number of subscribers that received it.</summary>
    public int PublishToShard(ReadOnlySpan<byte> channel, ReadOnlySpan<byte> message) =>
        Deliver(ShardChannels.GetSubscribers(channel), "smessage"u8, pattern: null, channel, message);

    public void Forget(Session session)
    {
        Channels.RemoveAll(session);
        Patterns.RemoveAll(session);
        ShardChannels.RemoveAll(session);
    }

    private int Deliver(
        IReadOnlyList<Session> sessions, ReadOnlySpan<byte> kind, byte[]? pattern, ReadOnlySpan<byte> channel, ReadOnlySpan<byte> message)
    {
        if (IsMuted)
        {
            return 0;
        }

        for (var i = 0; i < sessions.Count; i++)
        {
            sessions[i].RevealsData = true;
            var writer = outputs.GetWriter(sessions[i]);
            writer.WritePushHeader(pattern is null ? 3 : 4);
            writer.WriteBulkString(kind);
            if (pattern is not null)
            {
                writer.WriteBulkString(pattern);
            }

            writer.WriteBulkString(channel);
            writer.WriteBulkString(message);
        }

        return sessions.Count;
    }
}
