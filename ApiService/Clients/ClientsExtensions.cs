using RedisLib;

namespace ApiService.Clients;

/// <summary>The client library that the connections of this instance go through.</summary>
internal static class ClientsExtensions
{
    private const string ClientSetting = "Redis:Client";
    private const string OwnClient = "RedisLib";
    private const string StackExchangeClient = "StackExchange";

    /// <summary>Registers the <see cref="IRedisConnection"/> of this name, over the client that <c>Redis:Client</c> names.</summary>
    /// <exception cref="RedisConfigurationException">A setting is missing or wrong.</exception>
    public static void AddRedisConnection(this WebApplicationBuilder builder, string name)
    {
        var client = SettingText.Clean(builder.Configuration[ClientSetting]) ?? OwnClient;
        if (client.Equals(OwnClient, StringComparison.OrdinalIgnoreCase))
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
                ClientSetting, $"'{client}' is not a client. Write {OwnClient} or {StackExchangeClient}.");
        }
    }

    /// <summary>The client that a connection goes through, as answers name it.</summary>
    public static string ClientName(this IRedisConnection connection) =>
        connection is StackExchangeConnection ? StackExchangeClient : OwnClient;
}
