using RaftNode.Server.Sessions;

namespace RaftNode.Server.Features;

/// <summary>Delivers messages to this server's subscribers.</summary>
internal interface IPublisher
{
    /// <summary>Whether messages are dropped because they were published before.</summary>
    bool IsMuted { set; }

    /// <summary>The number of channels with subscribers, those of shards included, and the number of patterns.</summary>
    (int Channels, int Patterns) Counts { get; }

    /// <summary>To how many channels, patterns and channels of shards a client has subscribed.</summary>
    (int Channels, int Patterns, int ShardChannels) CountsOf(Session session);

    /// <summary>To how many a message is delivered.</summary>
    int CountSubscribers(ReadOnlySpan<byte> channel, bool isOfShard);

    /// <summary>Delivers a message to all subscribers or only to some, and returns their number.</summary>
    int Publish(ReadOnlySpan<byte> channel, ReadOnlySpan<byte> message, Func<Session, bool>? only);

    IEnumerable<(byte[] Name, bool IsPattern)> SubscriptionsOf(Session session);
}
