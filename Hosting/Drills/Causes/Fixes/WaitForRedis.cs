// Add this file, and call it before builder.Build(). The app serves no requests while it waits.
//   await RedisStartup.WaitForRedisAsync(builder.Configuration.GetConnectionString("cache")!);
// If the connection string has no credentials, as with Microsoft Entra ID, pass the app's ConfigurationOptions instead.
using System.Security.Authentication;
using StackExchange.Redis;

internal static class RedisStartup
{
    public static Task WaitForRedisAsync(string connectionString) => WaitForRedisAsync(ConfigurationOptions.Parse(connectionString));

    public static async Task WaitForRedisAsync(ConfigurationOptions configuration)
    {
        while (true)
        {
            try
            {
                var options = configuration.Clone();
                options.AbortOnConnectFail = true;
                using var redis = await ConnectionMultiplexer.ConnectAsync(options);
                return;
            }
            catch (Exception e) when (e is RedisConnectionException or TimeoutException && !IsRejected(e))
            {
                await Console.Error.WriteLineAsync($"Waiting for Redis: {e.Message}");
                await Task.Delay(TimeSpan.FromSeconds(1));
            }
        }
    }

    // Don't retry a rejected password or certificate. Check the inner exception, because a dropped TLS handshake also fails this way.
    private static bool IsRejected(Exception e) => e is RedisConnectionException
    {
        FailureType: ConnectionFailureType.AuthenticationFailure,
        InnerException: RedisServerException or AuthenticationException,
    };
}
