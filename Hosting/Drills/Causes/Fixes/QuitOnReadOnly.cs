// Add this file, and call it once for each multiplexer that writes or publishes. With AddRedisClient:
//   _ = Task.Run(() => app.Services.GetRequiredService<StackExchange.Redis.IConnectionMultiplexer>().QuitOnReadOnlyAsync());
// A multiplexer that has only reached replicas is assumed to be a reader. If yours never is one,
// pass expectPrimary: true, so that the app also recovers if it starts during a failover.
using System.Collections.Concurrent;
using System.Net;
using StackExchange.Redis;

internal static class RedisFailover
{
    public static async Task QuitOnReadOnlyAsync(this IConnectionMultiplexer redis, bool expectPrimary = false)
    {
        var readOnly = new ConcurrentDictionary<EndPoint, bool>();
        redis.ConnectionRestored += (_, _) => readOnly.Clear();
        redis.ErrorMessage += (_, e) =>
        {
            if (e.Message.Contains("READONLY You can't write"))
            {
                readOnly[e.EndPoint] = true;
            }
        };

        // A replica accepts PUBLISH, so a client that only publishes has to ask for the role.
        var wasPrimary = expectPrimary;
        async Task<bool> IsDemotedAsync(IServer server)
        {
            try
            {
                var role = (await server.ExecuteAsync("HELLO")).ToDictionary().GetValueOrDefault("role")?.ToString();
                wasPrimary |= role == "master";
                return wasPrimary && role == "replica";
            }
            catch (Exception e) when (e is RedisException or RedisCommandException or TimeoutException)
            {
                return false; // An error says nothing about the role.
            }
        }

        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(2));
        do
        {
            try
            {
                // After it reconnects to a replica, the client rejects writes itself, so READONLY stops.
                var servers = redis.GetEndPoints().Select(endPoint => redis.GetServer(endPoint)).ToList();
                expectPrimary |= servers.Exists(s => s.IsConnected && !s.IsReplica);
                var lostPrimary = expectPrimary && servers.TrueForAll(s => s.IsReplica);
                foreach (var server in servers.Where(s => s.IsConnected && s.ServerType == ServerType.Standalone))
                {
                    if (readOnly.TryRemove(server.EndPoint, out _) || lostPrimary || (servers.Count == 1 && await IsDemotedAsync(server)))
                    {
                        await server.ExecuteAsync("QUIT", [], CommandFlags.FireAndForget);
                    }
                }
            }
            catch (Exception e) when (e is ArgumentException or ObjectDisposedException && !redis.IsConnected)
            {
                return; // The multiplexer has been disposed.
            }
            catch (Exception e)
            {
                await Console.Error.WriteLineAsync($"Couldn't reconnect to Redis: {e.Message}");
            }
        }
        while (await timer.WaitForNextTickAsync());
    }
}
