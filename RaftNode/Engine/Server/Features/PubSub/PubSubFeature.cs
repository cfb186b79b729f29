using RaftNode.Commands;
using RaftNode.Server.Configuration;

namespace RaftNode.Server.Features.PubSub;

/// <summary>Provides pub/sub and keyspace notifications.</summary>
internal sealed class PubSubFeature : Feature
{
    public override IEnumerable<Setting> Settings(ServerConfiguration configuration) =>
    [
        Setting.Create(
            "notify-keyspace-events", () => KeyspaceNotifications.Format(configuration.Server.NotifyKeyspaceEvents), ParseEvents,
            value => configuration.Server.NotifyKeyspaceEvents = value),
    ];

    public override FeatureParts Attach(ServerContext server)
    {
        var guard = new SubscriberGuard();
        var publisher = new Publisher(server.Outputs, guard);
        server.KeyspaceEvents.Publish = new KeyspaceNotifications(publisher, server.Settings).Publish;
        return new FeatureParts
        {
            Commands = CommandGroup.PubSub.Of(
                new PubSubCommands(publisher, server.Outputs, server.Configuration.Raft.IsEnabled).Definitions),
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
            RemoveSession = publisher.Forget,
        };
    }

    private static KeyEvents ParseEvents(string letters) => KeyspaceNotifications.TryParse(letters, out var events)
        ? events
        : throw new SettingException("Invalid event class character. Use 'Ag$lshzxeKEtmdn'.");
}
