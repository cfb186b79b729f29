// Add this file, and call it before builder.Build(). The app serves no requests while it waits.
//   await RedisStartup.WaitForRedisAsync(builder.Configuration.GetConnectionString("cache")!);
using StackExchange.Redis;

internal static class RedisStartup
{
    public static async Task WaitForRedisAsync(string connectionString)
    {
        var options = ConfigurationOptions.Parse(connectionString);
        options.AbortOnConnectFail = true;
        while (true)
        {
            try
            {
                using var redis = await ConnectionMultiplexer.ConnectAsync(options.Clone());
                return;
            }
            catch (Exception e) when (e is RedisConnectionException or TimeoutException)
            {
                await Console.Error.WriteLineAsync($"Waiting for Redis: {e.Message}");
                await Task.Delay(TimeSpan.FromSeconds(1));
            }
        }
    }
}
