using RaftNode.Commands;
using RaftNode.Server.Configuration;

namespace RaftNode.Server.Features.PubSub;

/// <summary>Provides pub/sub and keyspace notifications.</summary>
internal sealed class PubSubFeature : Feature
{
    public override IEnumerable<Setting> Settings(ServerConfiguration configuration) =>
    [
        Setting.Of(
            "notify-keyspace-events", () => KeyspaceNotifications.Format(configuration.Server.NotifyKeyspaceEvents), Events,
            value => configuration.Server.NotifyKeyspaceEvents = value),
    ];

    public override FeatureParts Join(ServerContext server)
    {
        var guard = new SubscriberGuard();
        var publisher = new Publisher(server.Outputs, guard);
        server.News.Publish = new KeyspaceNotifications(publisher, server.Settings).Publish;
        return new FeatureParts
        {
            Commands = CommandGroup.PubSub.Of(new PubSubCommands(publisher, server.Outputs, server.Configuration.Group.IsOn).Rows),
            Info =
            [
                new InfoSection("Stats", () =>
                [
                    ("pubsub_channels", publisher.Channels.Names.Count),
                    ("pubsub_patterns", publisher.Patterns.Names.Count),
                    ("pubsubshard_channels", publisher.ShardChannels.Names.Count),
                ]),
            ],
            Guard = guard,
            Publisher = publisher,
            Forget = publisher.Forget,
        };
    }

    private static KeyEvents Events(string letters) => KeyspaceNotifications.TryParse(letters, out var events)
        ? events
        : throw new SettingException("Invalid event class character. Use 'Ag$lshzxeKEtmdn'.");
}
