// Add this file, and call it instead of StreamReadGroupAsync:
//   var entries = await db.ReadOrCreateGroupAsync("orders", "billing", "worker-1", count: 10);
// The new group starts at the first entry, so deleting only the group makes the app process the stream again.
using StackExchange.Redis;

internal static class RedisGroups
{
    public static async Task<StreamEntry[]> ReadOrCreateGroupAsync(
        this IDatabase db, RedisKey stream, RedisValue group, RedisValue consumer, int count)
    {
        try
        {
            return await db.StreamReadGroupAsync(stream, group, consumer, ">", count);
        }
        catch (RedisServerException e) when (e.Message.Contains("NOGROUP"))
        {
            try
            {
                await db.StreamCreateConsumerGroupAsync(stream, group, "0");
            }
            catch (RedisServerException busy) when (busy.Message.Contains("BUSYGROUP"))
            {
                // Another consumer has created the group.
            }

            return await db.StreamReadGroupAsync(stream, group, consumer, ">", count);
        }
    }
}
