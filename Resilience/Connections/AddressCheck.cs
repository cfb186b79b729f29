using System.Net;
using Microsoft.Extensions.Logging.Abstractions;
using StackExchange.Redis;

namespace RedisTopologies.Resilience.Connections;

/// <summary>Tests an address on a separate connection, so that the app's connection is replaced only if that helps.</summary>
internal static class AddressCheck
{
    /// <summary>The name of the temporary multiplexers, which get no watchdog.</summary>
    public const string ClientName = "redis-resilience-probe";

    /// <summary>Connects with the app's settings. Returns whether the server is a primary, or null if it doesn't respond.</summary>
    public static async Task<bool?> IsPrimaryAsync(ConfigurationOptions settings, EndPoint endpoint)
    {
        var options = settings.Clone();
        options.EndPoints.Clear();
        options.EndPoints.Add(endpoint);
        (options.Ssl, options.ClientName, options.LoggerFactory) = (settings.Ssl, ClientName, NullLoggerFactory.Instance);
        (options.AbortOnConnectFail, options.ConnectRetry, options.ServiceName) = (true, 1, null);
        try
        {
            var multiplexer = await ConnectionMultiplexer.ConnectAsync(options).ConfigureAwait(false);
            await using var disposal = multiplexer.ConfigureAwait(false);
            var server = Array.Find(multiplexer.GetServers(), one => one.EndPoint.Equals(endpoint) && one.IsConnected);
            return server is null ? null : await new Probe(options).SendAsync(server).ConfigureAwait(false) ?? !server.IsReplica;
        }
        catch (Exception)
        {
            return null;
        }
    }
}
