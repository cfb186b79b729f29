using RedisLib;

namespace ApiService.Clients;

/// <summary>Provides extension methods for selecting the Redis client library that the API uses.</summary>
internal static class ClientsExtensions
{
    private const string ClientSetting = "Redis:Client";
    private const string RedisLibClient = "RedisLib";
    private const string StackExchangeClient = "StackExchange";

    /// <summary>Registers a named <see cref="IRedisConnection"/> that uses the client library set in <c>Redis:Client</c>.</summary>
    /// <exception cref="RedisConfigurationException">A setting is missing or invalid.</exception>
    public static void AddRedisConnection(this WebApplicationBuilder builder, string name)
    {
        var client = SettingText.Clean(builder.Configuration[ClientSetting]) ?? RedisLibClient;
        if (client.Equals(RedisLibClient, StringComparison.OrdinalIgnoreCase))
        {
            builder.Services.AddKeyedRedisService(name, builder.Configuration);
        }
        else if (client.Equals(StackExchangeClient, StringComparison.OrdinalIgnoreCase))
        {
            builder.AddStackExchangeConnection(name);
        }
        else
        {
            throw new RedisConfigurationException(
                ClientSetting, $"'{client}' is not a supported client. Use {RedisLibClient} or {StackExchangeClient}.");
        }
    }

    /// <summary>Returns the name of the client library that a connection uses, as reported in API responses.</summary>
    public static string ClientName(this IRedisConnection connection) =>
        connection is StackExchangeConnection ? StackExchangeClient : RedisLibClient;
}
