using System.Collections.Concurrent;
using System.Globalization;
using Hangfire;
using Hangfire.Redis.StackExchange;
using Orleans.Clustering.Redis;
using Orleans.Configuration;
using StackExchange.Redis;
using TestServers;

namespace Libraries.DotNet;

/// <summary>Compatibility tests for Hangfire and Orleans, which distribute work across app instances.</summary>
internal static class Work
{
    private const int Jobs = 20;

    /// <summary>
    /// The time to wait for all jobs to finish. Hangfire checks for abandoned jobs at a fixed one-minute interval and can need three
    /// checks.
    /// </summary>
    private static readonly TimeSpan RequeueDeadline = TimeSpan.FromMinutes(4);

    private static readonly ConcurrentDictionary<string, bool> Done = new(StringComparer.Ordinal);

    public static IEnumerable<Library> All { get; } =
    [
        Library.Of("Hangfire.Redis.StackExchange", typeof(RedisStorage), HangfireAsync),
        Library.Of("Microsoft.Orleans.Clustering.Redis", typeof(RedisClusteringOptions), OrleansAsync),
    ];

    public static void Run(string name) => Done[name] = true;

    private static async Task HangfireAsync(TestDeployment deployment)
    {
        var run = Guid.NewGuid().ToString("N");
        await using var redis = await deployment.ConnectAsync();

        // Use shorter versions of the timeouts in docs/guides/recipes.md. With the defaults, a lost message delays a job by 3 minutes
        // and a lost reply by 30 minutes.
        var options = new RedisStorageOptions { FetchTimeout = TimeSpan.FromSeconds(1), InvisibilityTimeout = TimeSpan.FromSeconds(10) };
        var storage = new RedisStorage(redis, options);
        var client = new BackgroundJobClient(storage);
        using var server = new BackgroundJobServer(
            new BackgroundJobServerOptions { WorkerCount = 2, SchedulePollingInterval = TimeSpan.FromSeconds(1) }, storage);

        for (var i = 0; i < Jobs; i++)
        {
            var name = $"{run}-{i}";
            if (i == Jobs / 2)
            {
                await deployment.FailOverAsync();
            }

            await Eventually.Is(() => client.Enqueue(() => Run(name)) is not null);
        }

        client.Schedule(() => Run($"{run}-later"), TimeSpan.FromSeconds(1));
        await Eventually.Is(() => Done.Keys.Count(name => name.StartsWith(run, StringComparison.Ordinal)) == Jobs + 1, RequeueDeadline);
    }

    private static async Task OrleansAsync(TestDeployment deployment)
    {
        var service = Guid.NewGuid().ToString("N");
        using var first = await StartAsync();
        using var second = await StartAsync();
        var counter = first.Services.GetRequiredService<IGrainFactory>().GetGrain<ICounter>("visits");

        Expect(await counter.AddAsync(), 1);
        await deployment.FailOverAsync();
        await Eventually.Is(async () => await counter.AddAsync() >= 2, TimeSpan.FromSeconds(60));

        // A new activation of the grain must see the stored state, regardless of which silo hosts it.
        var known = await counter.AddAsync();
        await counter.LeaveAsync();
        await Eventually.Is(
            async () => await second.Services.GetRequiredService<IGrainFactory>().GetGrain<ICounter>("visits").AddAsync() > known,
            TimeSpan.FromSeconds(60));
        await Eventually.Is(async () => await counter.RemindAsync(), TimeSpan.FromSeconds(60));
        await second.StopAsync();
        await first.StopAsync();

        async Task<IHost> StartAsync()
        {
            var options = ConfigurationOptions.Parse(deployment.ConnectionString);
            var host = Host.CreateDefaultBuilder().ConfigureLogging(logging => logging.ClearProviders()).UseOrleans(silo => silo
                .Configure<ClusterOptions>(cluster => (cluster.ClusterId, cluster.ServiceId) = (service, service))
                .ConfigureEndpoints(System.Net.IPAddress.Loopback, FreePorts.Next(), FreePorts.Next())
                .UseRedisClustering(redis => redis.ConfigurationOptions = options)
                .AddRedisGrainStorageAsDefault(redis => redis.ConfigurationOptions = options)
                .UseRedisReminderService(redis => redis.ConfigurationOptions = options)).Build();
            await host.StartAsync();
            return host;
        }
    }

    private static void Expect(int found, int expected)
    {
        if (found != expected)
        {
            throw new InvalidOperationException(string.Create(CultureInfo.InvariantCulture, $"expected {expected}, but got {found}"));
        }
    }
}

/// <summary>A grain that maintains a counter in Redis.</summary>
public interface ICounter : IGrainWithStringKey
{
    /// <summary>Increments the counter and returns the new value.</summary>
    Task<int> AddAsync();

    /// <summary>Registers a reminder and returns whether it can be read back.</summary>
    Task<bool> RemindAsync();

    /// <summary>Deactivates the grain.</summary>
    Task LeaveAsync();
}

/// <summary>The persistent state of a <see cref="Counter"/> grain.</summary>
[GenerateSerializer]
public sealed class Count
{
    /// <summary>Gets or sets the counter value.</summary>
    [Id(0)]
    public int Value { get; set; }
}

/// <inheritdoc cref="ICounter"/>
public sealed class Counter([PersistentState("count")] IPersistentState<Count> state) : Grain, ICounter, IRemindable
{
    private static readonly TimeSpan Period = TimeSpan.FromMinutes(5);

    /// <inheritdoc/>
    public async Task<int> AddAsync()
    {
        state.State.Value++;
        await state.WriteStateAsync();
        return state.State.Value;
    }

    /// <inheritdoc/>
    public async Task<bool> RemindAsync()
    {
        await this.RegisterOrUpdateReminder("look", Period, Period);
        return await this.GetReminder("look") is not null;
    }

    /// <inheritdoc/>
    public Task LeaveAsync()
    {
        DeactivateOnIdle();
        return Task.CompletedTask;
    }

    /// <inheritdoc/>
    public Task ReceiveReminder(string reminderName, TickStatus status) => Task.CompletedTask;
}
