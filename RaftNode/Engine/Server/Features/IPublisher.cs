using RaftNode.Server.Sessions;

namespace RaftNode.Server.Features;

/// <summary>Delivers pub/sub messages to this server's subscribers.</summary>
internal interface IPublisher
{
    /// <summary>Sets a value indicating whether messages are dropped because they have already been published.</summary>
    bool IsMuted { set; }

    /// <summary>Gets the number of channels with subscribers, including shard channels, and the number of subscribed patterns.</summary>
    (int Channels, int Patterns) Counts { get; }

    /// <summary>Returns the number of channels, patterns and shard channels that a client is subscribed to.</summary>
    (int Channels, int Patterns, int ShardChannels) GetCounts(Session session);

    /// <summary>Returns the number of subscribers that would receive a message published to the channel.</summary>
    int CountSubscribers(ReadOnlySpan<byte> channel, bool isSharded);

    /// <summary>Delivers a message to all subscribers, or to those that match a filter, and returns the number of recipients.</summary>
    int Publish(ReadOnlySpan<byte> channel, ReadOnlySpan<byte> message, Func<Session, bool>? filter);

    IEnumerable<(byte[] Name, bool IsPattern)> GetSubscriptions(Session session);
}
