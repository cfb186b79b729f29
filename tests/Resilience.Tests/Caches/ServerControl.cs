using TestServers;

namespace Resilience.Tests.Caches;

internal static class ServerControl
{
    /// <summary>Runs an inline command on a connection that the package doesn't see, and returns the first line of the reply.</summary>
    public static async Task<string?> RunAsync(this RedisProcess redis, string command)
    {
        using var client = new System.Net.Sockets.TcpClient();
        await client.ConnectAsync(redis.Endpoint.Host, redis.Endpoint.Port);
        await client.GetStream().WriteAsync(System.Text.Encoding.UTF8.GetBytes(command + "\r\n"));
        using var reader = new StreamReader(client.GetStream());
        return await reader.ReadLineAsync();
    }

    public static async Task<string> ReadCommandStatisticsAsync(this RedisProcess redis)
    {
        await using var client = await StackExchange.Redis.ConnectionMultiplexer.ConnectAsync($"{redis.Endpoint},allowAdmin=true");
        return (await client.GetServers()[0].InfoRawAsync("commandstats"))!;
    }

    /// <summary>Makes a server reject writes while it still serves reads, as a demoted primary does.</summary>
    public static async Task RejectWritesAsync(this RedisProcess redis, bool rejects = true) =>
        Assert.Equal("+OK", await redis.RunAsync($"CONFIG SET min-replicas-to-write {(rejects ? 9 : 0)}"));
}
