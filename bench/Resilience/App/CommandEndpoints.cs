using System.Collections.Concurrent;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using StackExchange.Redis;

namespace Resilience.Bench.App;

/// <summary>The endpoints that use the client directly, and those that cause a disturbance.</summary>
internal static class CommandEndpoints
{
    /// <summary>The number of channels. There are several so that a cluster's failed node is likely to serve one.</summary>
    private const int Channels = 7;

    private const int LargeValueBytes = 20_000_000;
    private const int BlockingWorkItems = 200;
    private const string FourSecondScript = """
        local function now() local time = redis.call('TIME') return time[1] + time[2] / 1e6 end
        local stop = now() + 4
        while now() < stop do end
        """;

    /// <summary>The time after which a published message counts as lost. It's the client's default timeout.</summary>
    private static readonly TimeSpan DeliveryTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Starvation = TimeSpan.FromSeconds(6);

    public static void Map(WebApplication app)
    {
        var redis = app.Services.GetRequiredService<IConnectionMultiplexer>();
        var database = redis.GetDatabase();
        MapMessages(app, redis.GetSubscriber());
        app.MapGet("/incr/{key}", (string key) => database.StringIncrementAsync($"count:{key}"));
        app.MapGet("/script", Task () => database.ScriptEvaluateAsync(FourSecondScript));
        app.MapGet("/starve", Starve);
        app.MapGet("/large", async () =>
        {
            await database.StringSetAsync("large", new byte[LargeValueBytes]);
            await database.StringGetAsync("large");
        });
    }

    private static void MapMessages(WebApplication app, ISubscriber subscriber)
    {
        var waiting = new ConcurrentDictionary<long, TaskCompletionSource>();
        for (var i = 0; i < Channels; i++)
        {
            subscriber.Subscribe(Channel(i), (_, id) => waiting.GetValueOrDefault((long)id)?.TrySetResult(), CommandFlags.FireAndForget);
        }

        app.MapGet("/message/{id}", async (long id) =>
        {
            var received = waiting[id] = new(TaskCreationOptions.RunContinuationsAsynchronously);
            await subscriber.PublishAsync(Channel(id), id);
            await received.Task.WaitAsync(DeliveryTimeout);
            waiting.TryRemove(id, out _);
        });

        static RedisChannel Channel(long id) => RedisChannel.Literal($"events:{id % Channels}");
    }

    private static void Starve()
    {
        var end = Environment.TickCount64 + (long)Starvation.TotalMilliseconds;
        for (var i = 0; i < BlockingWorkItems; i++)
        {
#pragma warning disable RS0030 // Blocking the pool's threads is the purpose.
            ThreadPool.QueueUserWorkItem(_ => Thread.Sleep((int)Math.Max(0, end - Environment.TickCount64)));
#pragma warning restore RS0030
        }
    }
}
