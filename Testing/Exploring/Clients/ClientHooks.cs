using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using RedisLib.Telemetry;
using StackExchange.Redis;
using StackExchange.Redis.Configuration;

namespace RedisTopologies.Testing.Exploring.Clients;

/// <summary>Reports the calls of StackExchange.Redis and RedisLib to the <see cref="Client"/> that owns their port.</summary>
/// <remarks>The hooks are global, so they also find the connections that a library creates. They ignore all other ports.</remarks>
internal static class ClientHooks
{
    private static readonly ConcurrentDictionary<int, Client> Clients = [];
    private static readonly Lock Gate = new();
    private static IDisposable[] _listeners = [];
    private static int _explorations;

    static ClientHooks() => DefaultOptionsProvider.AddProvider(new Defaults());

    public static void Add(Client client) => Clients[client.Endpoint.Port] = client;

    public static void Remove(Client client) => Clients.TryRemove(new(client.Endpoint.Port, client));

    /// <summary>Runs an exploration with listeners for RedisLib, HTTP, and the runtime. Concurrent explorations share them.</summary>
    public static T Listen<T>(Func<T> explore)
    {
        lock (Gate)
        {
            if (_explorations++ == 0)
            {
                var calls = new ActivityListener { ShouldListenTo = one => one.Name == RedisTelemetry.ActivitySourceName, Sample = Sample };
                ActivitySource.AddActivityListener(calls);
                _listeners = [calls, new RuntimeEvents(), new HttpHooks()];
            }
        }

        try
        {
            return explore();
        }
        finally
        {
            lock (Gate)
            {
                if (--_explorations == 0)
                {
                    Array.ForEach(_listeners, listener => listener.Dispose());
                }
            }
        }
    }

    /// <summary>Records a RedisLib call. The sampler runs on the caller's thread, and never creates an activity.</summary>
    private static ActivitySamplingResult Sample(ref ActivityCreationOptions<ActivityContext> options)
    {
        var port = options.Tags?.FirstOrDefault(tag => tag.Key == "server.port").Value as int?;
        if (Clients.GetValueOrDefault(port ?? 0) is { } client && options.Name is not ("PING" or "ROLE" or "TIME" or "CLIENT"))
        {
            client.OnCall(multiplexer: null);
        }

        return ActivitySamplingResult.None;
    }

    private static Client? Find(EndPoint endpoint) =>
        endpoint is IPEndPoint address && address.Address.Equals(IPAddress.Loopback) ? Clients.GetValueOrDefault(address.Port) : null;

    /// <summary>
    /// Provides StackExchange.Redis defaults with long timeouts and no background traffic. The app's own settings take precedence.
    /// </summary>
    private sealed class Defaults : DefaultOptionsProvider
    {
        /// <summary>The delay before another attempt to reconnect. The client's own default would be half of its timeout.</summary>
        private const int ReconnectMilliseconds = 200;

        public override IReconnectRetryPolicy ReconnectRetryPolicy { get; } = new LinearRetry(ReconnectMilliseconds);

        public override TimeSpan HeartbeatInterval => TimeSpan.FromMilliseconds(ReconnectMilliseconds);

        public override TimeSpan SyncTimeout => Client.Timeout;

        public override TimeSpan KeepAliveInterval => Client.Timeout;

        public override TimeSpan ConfigCheckInterval => Client.Timeout;

        public override string ConfigurationChannel => string.Empty;

        public override string TieBreaker => string.Empty;

        // Microsoft's caches send their name while they hold a lock. Gating that call would block the other actors.
        public override bool SetClientLibrary => false;

        // The client reads this property on the caller's thread for each new command, before it calls the profiler.
        public override bool AllowAdmin
        {
            get
            {
                if (Actor.Current is { } actor && !Client.IsFlushing)
                {
                    actor.Proxy.OnPreparing(actor);
                }

                return base.AllowAdmin;
            }
        }

        public override bool IsMatch(EndPoint endpoint) => Find(endpoint) is not null;

        public override Task AfterConnectAsync(ConnectionMultiplexer multiplexer, Action<string> log)
        {
            if (multiplexer.GetEndPoints(configuredOnly: true).Select(Find).FirstOrDefault(one => one is not null) is { } client)
            {
                client.Add(multiplexer);
            }

            return Task.CompletedTask;
        }
    }
}
