using System.Net;
using System.Security.Authentication;
using Microsoft.Extensions.Logging.Abstractions;
using StackExchange.Redis;

namespace RedisTopologies.Resilience.Connections;

/// <summary>Tests an address on a separate connection, so that the app's connection is replaced only if that helps.</summary>
internal static class AddressCheck
{
    /// <summary>The client name of the test connections. Multiplexers with this name aren't watched.</summary>
    public const string ClientName = "redis-resilience-probe";

    /// <summary>The minimum timeout of a check. Some libraries configure timeouts that are too short for a new connection.</summary>
    private const int MinTimeoutMilliseconds = 5000;

    /// <summary>The timeout for testing credentials. It's long enough for a TLS handshake with another region.</summary>
    private const int RejectionTimeoutMilliseconds = 2000;

    /// <summary>The number of keys that are tried to find one on a given shard.</summary>
    private const int KeyVariants = 4096;

    /// <summary>Connects with the app's settings. Returns whether the server is a primary, or null if it doesn't respond.</summary>
    public static async Task<bool?> IsPrimaryAsync(ConfigurationOptions settings, EndPoint endpoint)
    {
        try
        {
            var options = Copy(settings, endpoint, Math.Max(settings.ConnectTimeout, MinTimeoutMilliseconds));
            var multiplexer = await ConnectionMultiplexer.ConnectAsync(options).ConfigureAwait(false);
            await using var disposal = multiplexer.ConfigureAwait(false);
            var server = Array.Find(multiplexer.GetServers(), one => one.EndPoint.Equals(endpoint) && one.IsConnected);
            if (server is null)
            {
                return null;
            }

            await WaitForWritesAsync(server).ConfigureAwait(false);
            return await new Probe(options).SendAsync(server).ConfigureAwait(false) ?? !server.IsReplica;
        }
        catch (Exception)
        {
            return null;
        }
    }

    /// <summary>Returns whether the server rejects the app's credentials. The app's own client takes five seconds to report that.</summary>
    public static async Task<bool> IsRejectedAsync(ConfigurationOptions settings)
    {
        try
        {
            var options = Copy(settings, settings.EndPoints[0], RejectionTimeoutMilliseconds);
            await (await ConnectionMultiplexer.ConnectAsync(options).ConfigureAwait(false)).DisposeAsync().ConfigureAwait(false);
            return false;
        }
        catch (Exception exception)
        {
            // Ignore a rejection by a sentinel, which can require different credentials from the data nodes.
            return settings.ServiceName is null && IsRejection(exception.InnerException);
        }
    }

    /// <summary>Returns whether the cause of a failed connection is a rejected password or certificate.</summary>
    public static bool IsRejection(Exception? cause) =>
        cause is (RedisException and not RedisConnectionException) or AuthenticationException;

    private static ConfigurationOptions Copy(ConfigurationOptions settings, EndPoint endpoint, int timeoutMilliseconds)
    {
        var options = settings.Clone();
        options.EndPoints.Clear();
        options.EndPoints.Add(endpoint);
        (options.Ssl, options.ClientName, options.LoggerFactory) = (settings.Ssl, ClientName, NullLoggerFactory.Instance);
        (options.AbortOnConnectFail, options.ConnectRetry, options.ServiceName) = (true, 1, null);
        options.ConnectTimeout = options.AsyncTimeout = timeoutMilliseconds;
        return options;
    }

    /// <summary>Waits until the server accepts writes. CLIENT PAUSE WRITE also blocks PFCOUNT, which writes nothing here.</summary>
    private static async Task WaitForWritesAsync(IServer server)
    {
        var key = Enumerable.Range(0, KeyVariants).Select(number => (RedisKey)FormattableString.Invariant($"{number}:{ClientName}"))
            .FirstOrDefault(key => server.ClusterConfiguration?.GetBySlot(key)?.EndPoint?.Equals(server.EndPoint) ?? true, ClientName);
        try
        {
            await server.ExecuteAsync(database: null, "PFCOUNT", [key], CommandFlags.NoRedirect).ConfigureAwait(false);
        }
        catch (Exception exception) when (exception is RedisServerException or RedisCommandException)
        {
            // The command is unavailable, or the server is a replica or a sentinel.
        }
    }
}
