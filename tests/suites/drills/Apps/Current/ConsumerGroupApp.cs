using StackExchange.Redis;

namespace DrillApps;

/// <summary>Adds an entry to a stream for each request, and reads the stream with a consumer group that it creates at startup.</summary>
internal sealed class ConsumerGroupApp : SampleApp
{
    private const string Stream = "orders";
    private const string Group = "billing";

    protected override void Map(WebApplication app)
    {
        var db = Connect().GetDatabase();
        if (!ConnectsInBackground)
        {
            CreateGroup(db);
        }

        Repeat(() => ConsumeAsync(db));
        app.MapGet("/", async () => (string?)await db.StreamAddAsync(Stream, "id", Next()));
    }

    private static void CreateGroup(IDatabase db)
    {
        try
        {
            db.StreamCreateConsumerGroup(Stream, Group, "0");
        }
        catch (RedisServerException e) when (e.Message.StartsWith("BUSYGROUP", StringComparison.Ordinal))
        {
            // The group already exists.
        }
    }

    private async Task ConsumeAsync(IDatabase db)
    {
        var entries = HasFix("create-group") || ConnectsInBackground
            ? await db.ReadOrCreateGroupAsync(Stream, Group, "worker", count: 10)
            : await db.StreamReadGroupAsync(Stream, Group, "worker", ">", count: 10);

        // A read that times out leaves its entries pending.
        foreach (var entry in entries.Length > 0 ? entries : await db.StreamReadGroupAsync(Stream, Group, "worker", "0", count: 10))
        {
            await db.StreamAcknowledgeAsync(Stream, Group, entry.Id);
        }
    }
}
