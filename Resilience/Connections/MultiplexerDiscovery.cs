using System.Net;
using StackExchange.Redis;
using StackExchange.Redis.Configuration;

namespace RedisTopologies.Resilience.Connections;

/// <summary>Finds the multiplexers that libraries create, which aren't in the host's container.</summary>
/// <remarks>
/// The client reports a new multiplexer only to its provider of defaults. Each provider here stands in for the built-in one that it
/// derives from, and changes none of its values. An endpoint that has any other provider keeps it.
/// </remarks>
internal static class MultiplexerDiscovery
{
    private static int _isRegistered;

    [ThreadStatic]
    private static bool _isHidden;

    public static void Register()
    {
        if (Interlocked.Exchange(ref _isRegistered, 1) == 0)
        {
            // The client tries the last one first.
            DefaultOptionsProvider.AddProvider(new Plain(host: null));
            DefaultOptionsProvider.AddProvider(new Azure());
            DefaultOptionsProvider.AddProvider(new AzureManaged());
        }
    }

    /// <summary>Reports the multiplexers of an Aspire client, including the one that it creates for its sentinels.</summary>
    public static void Observe(ConfigurationOptions options, ConnectionHost host)
    {
        // This provider differs from the built-in one only in AbortOnConnectFail.
        if (options.EndPoints.Count > 0 && options.Defaults.GetType().Name == "AspireDefaultOptionsProvider")
        {
            (options.AbortOnConnectFail, options.Defaults) = (options.AbortOnConnectFail, new Plain(host));
        }
    }

    /// <summary>Returns the provider that the client would select without this package.</summary>
    public static DefaultOptionsProvider GetOriginal(EndPointCollection endpoints)
    {
        _isHidden = true;
        try
        {
            return DefaultOptionsProvider.GetProvider(endpoints);
        }
        finally
        {
            _isHidden = false;
        }
    }

    private static bool Replaces<TProvider>(EndPoint endpoint) =>
        !_isHidden && Hosts.HasAny && GetOriginal([endpoint]).GetType() == typeof(TProvider);

    private static Task Report(ConnectionMultiplexer multiplexer, ConnectionHost? owner, Task next)
    {
        if (owner is not null)
        {
            owner.Watch(multiplexer);
        }
        else
        {
            Hosts.Adopt(multiplexer);
        }

        return next;
    }

    private sealed class Plain(ConnectionHost? host) : DefaultOptionsProvider
    {
        // Stay out of Aspire's client integration, in any host. It applies its own defaults only in place of the built-in provider.
        public override bool IsMatch(EndPoint endpoint) => Replaces<DefaultOptionsProvider>(endpoint)
            && Environment.StackTrace is var callers && callers.Contains("StackExchange.Redis.", StringComparison.Ordinal)
            && !callers.Contains("AspireRedisExtensions", StringComparison.Ordinal);

        // This provider was selected for one endpoint, but another one in the list might require TLS.
        public override bool GetDefaultSsl(EndPointCollection endPoints) => GetOriginal(endPoints).GetDefaultSsl(endPoints);

        public override Task AfterConnectAsync(ConnectionMultiplexer multiplexer, Action<string> log) =>
            Report(multiplexer, host, base.AfterConnectAsync(multiplexer, log));
    }

    private sealed class Azure : AzureOptionsProvider
    {
        public override bool IsMatch(EndPoint endpoint) => Replaces<AzureOptionsProvider>(endpoint);

        public override Task AfterConnectAsync(ConnectionMultiplexer muxer, Action<string> log) =>
            Report(muxer, owner: null, base.AfterConnectAsync(muxer, log));
    }

    private sealed class AzureManaged : AzureManagedRedisOptionsProvider
    {
        public override bool IsMatch(EndPoint endpoint) => Replaces<AzureManagedRedisOptionsProvider>(endpoint);

        public override Task AfterConnectAsync(ConnectionMultiplexer muxer, Action<string> log) =>
            Report(muxer, owner: null, base.AfterConnectAsync(muxer, log));
    }
}
