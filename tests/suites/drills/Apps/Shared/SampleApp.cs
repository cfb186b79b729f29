using StackExchange.Redis;

namespace DrillApps;

/// <summary>Represents a small app that uses one library. The library has its default settings unless a fix is named.</summary>
internal abstract partial class SampleApp
{
    protected const string ConnectionName = "cache";
    protected const string CachePrefix = "item:";

    protected static readonly TimeSpan Expiration = TimeSpan.FromMinutes(5);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    private string? _fix;
    private int _counter;

    /// <summary>Gets Aspire's connection string, with the option that a fix adds.</summary>
    protected string ConnectionString { get; private set; } = string.Empty;

    /// <summary>Gets a value indicating whether the app closes a connection on which Redis replies READONLY.</summary>
    protected bool QuitsOnReadOnly => _fix == "quit-on-readonly";

    /// <summary>Gets a value indicating whether the app connects in the background, and sends no commands during startup.</summary>
    protected bool ConnectsInBackground => _fix == "connect-in-background";

    public async Task RunAsync(WebApplicationBuilder builder)
    {
        _fix = builder.Configuration["fix"];
        ConnectionString = builder.Configuration.GetConnectionString(ConnectionName)
            + (ConnectsInBackground ? ",abortConnect=false" : HasFix("keep-alive") ? ",keepAlive=10" : null);
        if (HasFix("wait-for-redis"))
        {
            await RedisStartup.WaitForRedisAsync(ConnectionString);
        }

        AddResilience(builder);
        AddServices(builder);
        var app = builder.Build();
        Map(app);
        await app.RunAsync();
    }

    /// <summary>Repeats a step in the background, even if it throws.</summary>
    protected static void Repeat(Func<Task> step) => _ = Task.Run(async () =>
    {
        using var timer = new PeriodicTimer(PollInterval);
        while (await timer.WaitForNextTickAsync())
        {
            try
            {
                await step();
            }
            catch (Exception failure)
            {
                Console.WriteLine($"{failure.GetType().Name}: {failure.Message}");
            }
        }
    });

    protected virtual void AddServices(WebApplicationBuilder builder)
    {
    }

    protected abstract void Map(WebApplication app);

    protected bool HasFix(string name) => _fix == name;

    protected int Next() => Interlocked.Increment(ref _counter);

    protected void Configure(ConfigurationOptions options)
    {
        if (HasFix("breaker"))
        {
            AddBreaker(options);
        }
    }

    protected IConnectionMultiplexer Connect()
    {
        var options = ConfigurationOptions.Parse(ConnectionString);
        Configure(options);
        var redis = ConnectionMultiplexer.Connect(options);
        if (QuitsOnReadOnly)
        {
            _ = redis.QuitOnReadOnlyAsync();
        }

        return redis;
    }

    /// <summary>Returns a factory for a library that otherwise creates its own multiplexer, or null if no fix needs one.</summary>
    protected Func<Task<IConnectionMultiplexer>>? GetMultiplexerFactory() => QuitsOnReadOnly ? () => Task.FromResult(Connect()) : null;

    // These methods are implemented only for the versions of StackExchange.Redis that support them.
    static partial void AddBreaker(ConfigurationOptions options);

    partial void AddResilience(WebApplicationBuilder builder);
}
