using StackExchange.Redis;
using TestServers;

namespace Libraries.DotNet;

/// <summary>
/// Tests StackExchange.Redis over TLS as a restricted ACL user. The client is given all endpoints and must find the leader itself.
/// </summary>
internal static class RestrictedUser
{
    public static Library Library { get; } =
        Library.Of("StackExchange.Redis", typeof(ConnectionMultiplexer), UseAsync) with { IsRestricted = true };

    private static async Task UseAsync(TestDeployment deployment)
    {
        var options = ConfigurationOptions.Parse(
            $"{deployment.ConnectionString},ssl=true,user=app,password=app-secret,configCheckSeconds=1");
        options.SslClientAuthenticationOptions =
            host => new() { TargetHost = host, CertificateChainPolicy = deployment.Tls!.CreateChainPolicy() };
        await using var connection = await ConnectionMultiplexer.ConnectAsync(options);
        await CheckAsync(connection.GetDatabase(), "app:before");
        await deployment.FailOverAsync();
        await CheckAsync(connection.GetDatabase(), "app:after");
    }

    private static async Task CheckAsync(IDatabase database, string key)
    {
        await Eventually.Is(async () => await GetErrorAsync(database.StringSetAsync(key, "kept")) == "", TimeSpan.FromMinutes(1));
        var (kept, error) = (await database.StringGetAsync("app:before"), await GetErrorAsync(database.StringSetAsync("other", 1)));
        if (kept != "kept" || !error.StartsWith("NOPERM", StringComparison.Ordinal))
        {
            throw new InvalidOperationException($"the allowed key has the value '{kept}', and writing a forbidden key returned '{error}'");
        }
    }

    private static async Task<string> GetErrorAsync(Task call)
    {
        await call.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return call.Exception?.InnerException!.Message ?? "";
    }
}
