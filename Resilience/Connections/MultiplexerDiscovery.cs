using System.Net;
using StackExchange.Redis;
using StackExchange.Redis.Configuration;

namespace RedisTopologies.Resilience.Connections;

/// <summary>Finds the multiplexers that libraries create, which aren't in the host's container.</summary>
/// <remarks>
/// The client reports a new multiplexer only to its DefaultOptionsProvider. Each provider here replaces the built-in one that it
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

    /// <summary>Arranges for an Aspire client's multiplexers to be watched, including the one that connects to its sentinels.</summary>
    public static void Observe(ConfigurationOptions options, ConnectionHost host)
    {
        // Replace Aspire's provider, and keep its only custom default, AbortOnConnectFail, as an explicit setting.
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
        // Don't match when Aspire's client integration is the caller. It applies its defaults only if it gets the built-in provider.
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
