using RaftNode.Commands;
using RaftNode.Commands.Keys;
using RaftNode.Server.Sessions;

namespace RaftNode.Server.Features.PubSub;

/// <summary>Implements the pub/sub commands. See https://redis.io/docs/latest/commands/?group=pubsub</summary>
/// <param name="publisher">The publisher that delivers messages to this server's subscribers.</param>
/// <param name="outputs">
/// The client output buffers. Subscription confirmations are written to them directly, so they are sent even after CLIENT REPLY OFF.
/// </param>
/// <param name="isRaftEnabled">Whether this server is in a Raft group, whose other nodes may also have subscribers.</param>
internal sealed class PubSubCommands(Publisher publisher, OutputBuffers outputs, bool isRaftEnabled)
{
    private const CommandFlags Flags = CommandFlags.PubSub | CommandFlags.Loading;
    private const CommandFlags SubscribeFlags = Flags | CommandFlags.NoScript | CommandFlags.WhileSubscribed;

    private static readonly string[] Help =
    [
        "PUBSUB <subcommand> [<arg> [value] [opt] ...]. Subcommands are:",
        "CHANNELS [<pattern>]",
        "    Return the currently active channels matching a <pattern> (default: '*').",
        "NUMPAT",
        "    Return number of subscriptions to patterns.",
        "NUMSUB [<channel> ...]",
        "    Return the number of subscribers for the specified channels, excluding",
        "    pattern subscriptions(default: no channels).",
        "SHARDCHANNELS [<pattern>]",
        "    Return the currently active shard level channels matching a <pattern> (default: '*').",
        "SHARDNUMSUB [<shardchannel> ...]",
        "    Return the number of subscribers for the specified shard level channel(s)",
        "HELP",
        "    Prints this help.",
    ];

    private delegate int SubscriptionCounter(Session session);

    private delegate int MessageDeliverer(ReadOnlySpan<byte> channel, ReadOnlySpan<byte> message);

    public IEnumerable<Command> Definitions =>
    [
        new("psubscribe", -2, SubscribeFlags | CommandFlags.Stale, KeySpecification.None,
            context => Subscribe(context, publisher.Patterns, "psubscribe"u8, publisher.GetCount))
        {
            Summary = "Listen for messages published to channels matching the given patterns", Since = "2.0.0",
            Complexity = "O(N) where N is the number of patterns",
            Arguments = "(pattern:pattern)...",
        },
        new("publish", 3, Flags | CommandFlags.Stale | CommandFlags.Fast | CommandFlags.MayReplicate, KeySpecification.None,
            context => Publish(context, publisher.Publish))
        {
            Summary = "Post a message to a channel", Since = "2.0.0",
            Complexity = "O(N+M) where N is the number of subscribers and M is the total number of subscribed patterns",
            Arguments = "channel message",
        },
        new("pubsub", -2, CommandFlags.None, KeySpecification.None, static _ => { })
        {
            Summary = "A container for Pub/Sub commands", Since = "2.8.0", Complexity = "Depends on subcommand.",
            Subcommands = Subcommands,
        },
        new("punsubscribe", -1, SubscribeFlags | CommandFlags.Stale, KeySpecification.None,
            context => Unsubscribe(context, publisher.Patterns, "punsubscribe"u8, publisher.GetCount))
        {
            Summary = "Stop listening for messages posted to channels matching the given patterns", Since = "2.0.0",
            Complexity = "O(N) where N is the number of patterns",
            Arguments = "[pattern:pattern...]",
        },
        new("spublish", 3, Flags | CommandFlags.Stale | CommandFlags.Fast | CommandFlags.MayReplicate,
            KeySpecification.One.WithUse(KeyUse.NotKey), context => Publish(context, publisher.PublishToShard))
        {
            Summary = "Post a message to a shard channel", Since = "7.0.0", Complexity = "O(N) where N is the number of subscribers",
            Arguments = "shardchannel message",
        },
        new("ssubscribe", -2, SubscribeFlags | CommandFlags.Stale, KeySpecification.All.WithUse(KeyUse.NotKey),
            context => Subscribe(context, publisher.ShardChannels, "ssubscribe"u8, publisher.ShardChannels.GetCount))
        {
            Summary = "Listen for messages published to the given shard channels", Since = "7.0.0",
            Complexity = "O(N) where N is the number of channels",
            Arguments = "shardchannel...",
        },
        new("subscribe", -2, SubscribeFlags | CommandFlags.Stale, KeySpecification.None,
            context => Subscribe(context, publisher.Channels, "subscribe"u8, publisher.GetCount))
        {
            Summary = "Listen for messages published to the given channels", Since = "2.0.0",
            Complexity = "O(N) where N is the number of channels",
            Arguments = "channel...",
        },
        new("sunsubscribe", -1, SubscribeFlags | CommandFlags.Stale, KeySpecification.All.WithUse(KeyUse.NotKey),
            context => Unsubscribe(context, publisher.ShardChannels, "sunsubscribe"u8, publisher.ShardChannels.GetCount))
        {
            Summary = "Stop listening for messages posted to the given shard channels", Since = "7.0.0",
            Complexity = "O(N) where N is the number of channels",
            Arguments = "[shardchannel...]",
        },
        new("unsubscribe", -1, SubscribeFlags | CommandFlags.Stale, KeySpecification.None,
            context => Unsubscribe(context, publisher.Channels, "unsubscribe"u8, publisher.GetCount))
        {
            Summary = "Stop listening for messages posted to the given channels", Since = "2.0.0",
            Complexity = "O(N) where N is the number of channels",
            Arguments = "[channel...]",
        },
    ];

    private IReadOnlyList<Command> Subcommands =>
    [
        new("pubsub|channels", -2, Flags | CommandFlags.Stale, KeySpecification.None, context => ReplyNames(context, publisher.Channels))
        {
            Summary = "List active channels", Since = "2.8.0", Complexity = "O(N) where N is the number of active channels",
            Arguments = "[pattern:pattern]",
        },
        new("pubsub|help", 2, CommandFlags.Loading | CommandFlags.Stale, KeySpecification.None,
            static context => context.Reply.WriteHelp(Help))
        {
            Summary = "Show helpful text about the different subcommands", Since = "6.2.0", Complexity = "O(1)",
        },
        new("pubsub|numpat", 2, Flags | CommandFlags.Stale, KeySpecification.None,
            context => context.Reply.WriteInteger(publisher.Patterns.Names.Count))
        {
            Summary = "Get the count of unique patterns pattern subscriptions", Since = "2.8.0", Complexity = "O(1)",
        },
        new("pubsub|numsub", -2, Flags | CommandFlags.Stale, KeySpecification.None, context => ReplyCounts(context, publisher.Channels))
        {
            Summary = "Get the count of subscribers for channels", Since = "2.8.0", Complexity = "O(N) where N is the number of channels",
            Arguments = "[channel...]",
        },
        new("pubsub|shardchannels", -2, Flags | CommandFlags.Stale, KeySpecification.None,
            context => ReplyNames(context, publisher.ShardChannels))
        {
            Summary = "List active shard channels", Since = "7.0.0", Complexity = "O(N) where N is the number of active shard channels",
            Arguments = "[pattern:pattern]",
        },
        new("pubsub|shardnumsub", -2, Flags | CommandFlags.Stale, KeySpecification.None,
            context => ReplyCounts(context, publisher.ShardChannels))
        {
            Summary = "Get the count of subscribers for shard channels", Since = "7.0.0",
            Complexity = "O(N) where N is the number of channels",
            Arguments = "[shardchannel...]",
        },
    ];

    /// <summary>
    /// Delivers a message to local subscribers and propagates it to replicas and other Raft nodes. Messages aren't written to the AOF.
    /// </summary>
    private void Publish(CommandContext context, MessageDeliverer deliver)
    {
        context.Reply.WriteInteger(deliver(context[1], context[2]));
        if (isRaftEnabled || context.Propagation.ForwardsMessages)
        {
            context.Propagation.AddMessage(context.Request);
        }
    }

    private void Subscribe(CommandContext context, Subscriptions subscriptions, ReadOnlySpan<byte> kind, SubscriptionCounter count)
    {
        var session = (Session)context.Client;
        for (var i = 1; i < context.Count; i++)
        {
            subscriptions.Add(session, context[i]);
            Confirm(session, kind, context[i].ToArray(), count(session));
        }
    }

    private void Unsubscribe(CommandContext context, Subscriptions subscriptions, ReadOnlySpan<byte> kind, SubscriptionCounter count)
    {
        var session = (Session)context.Client;
        for (var i = 1; i < context.Count; i++)
        {
            subscriptions.Remove(session, context[i]);
            Confirm(session, kind, context[i].ToArray(), count(session));
        }

        if (context.Count > 1)
        {
            return;
        }

        var names = subscriptions.GetNames(session);
        foreach (var name in names)
        {
            subscriptions.Remove(session, name);
            Confirm(session, kind, name, count(session));
        }

        if (names.Count == 0)
        {
            Confirm(session, kind, name: null, count(session));
        }
    }

    private void Confirm(Session session, ReadOnlySpan<byte> kind, byte[]? name, int count)
    {
        var writer = outputs.GetWriter(session);
        writer.WritePushHeader(3);
        writer.WriteBulkString(kind);
        if (name is null)
        {
            writer.WriteNull();
        }
        else
        {
            writer.WriteBulkString(name);
        }

        writer.WriteInteger(count);
    }

    private static void ReplyNames(CommandContext context, Subscriptions subscriptions)
    {
        if (context.Count > 3)
        {
            context.FailSubcommand();
            return;
        }

        var pattern = context.Count == 3 ? context[2].ToArray() : null;
        var names = subscriptions.Names.Keys.Where(name => pattern is null || Glob.Matches(pattern, name)).ToArray();
        context.Reply.WriteArrayHeader(names.Length);
        foreach (var name in names)
        {
            context.Reply.WriteBulkString(name);
        }
    }

    private static void ReplyCounts(CommandContext context, Subscriptions subscriptions)
    {
        context.Reply.WriteArrayHeader((context.Count - 2) * 2);
        for (var i = 2; i < context.Count; i++)
        {
            context.Reply.WriteBulkString(context[i]);
            context.Reply.WriteInteger(subscriptions.GetSubscribers(context[i]).Count);
        }
    }
}
