using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using StackExchange.Redis;
using TestServers;

namespace Resilience.Tests.Connections;

public enum ClientKind
{
    Aspire,
    Keyed,
    BeforeBuild,
}

/// <summary>A host with one client.</summary>
internal sealed record ClientApp(IHost Host, IConnectionMultiplexer Client, RecordedLogs Logs) : IAsyncDisposable
{
    public IDatabase Database => Client.GetDatabase();

    public string[] Messages =>
        [.. Logs.Entries.Where(line => line.Category == "RedisTopologies.Resilience.Connections").Select(line => line.Text)];

    public static HostApplicationBuilder CreateBuilder(string connection)
    {
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration["ConnectionStrings:redis"] = connection;
        return builder.AddRedisResilience();
    }

    public static Task<ClientApp> ConnectAsync(
        string connection, ClientKind kind = ClientKind.Aspire, Action<ConfigurationOptions>? configure = null, bool failsFast = false) =>
        Task.Run(() => CreateAsync(connection, kind, configure, failsFast));

    private static async Task<ClientApp> CreateAsync(
        string connection, ClientKind kind, Action<ConfigurationOptions>? configure, bool failsFast)
    {
        var (builder, logs) = (CreateBuilder(connection), new RecordedLogs());
        builder.AddRedisResilience(options => options.FailFast = failsFast).Logging.AddProvider(logs);
        builder.AddRedisClient("redis", configureOptions: configure);
        builder.AddKeyedRedisClient("redis", configureOptions: configure);
        var early = kind == ClientKind.BeforeBuild ? await ConnectionMultiplexer.ConnectAsync(connection) : null;
        var host = builder.Build();
        var key = kind == ClientKind.Keyed ? "redis" : null;
        return new ClientApp(host, early ?? host.Services.GetRequiredKeyedService<IConnectionMultiplexer>(key), logs);
    }

    public static async Task<string> SendAsync(RedisProcess server, string command)
    {
        await using var admin = await ConnectionMultiplexer.ConnectAsync($"{server.Endpoint},allowAdmin=true");
        var words = command.Split(' ');
        return Format(await admin.GetServer(server.Endpoint.ToString()).ExecuteAsync(words[0], [.. words.Skip(1)]));

        static string Format(RedisResult reply) =>
            reply.Length < 0 ? reply.ToString() : string.Join(' ', ((RedisResult[])reply!).Select(Format));
    }

    /// <summary>Waits for a write to succeed. The deadline is shorter than the 20 seconds for which the client tolerates silence.</summary>
    public Task WritesAsync(string key = "key") => Eventually.Is(() => Database.StringSetAsync(key, 1).WaitAsync(TimeSpan.FromSeconds(1)));

    public Task FailsFastAsync() => Eventually.Is(() => Database.StringGetAsync("key").IsFaulted);

    public Task LogsAsync(string text) => Eventually.Is(() => Messages.Any(message => message.Contains(text, StringComparison.Ordinal)));

    /// <summary>Subscribes, and returns a function that waits until a new message arrives.</summary>
    public async Task<Func<Task>> SubscribeAsync()
    {
        var (channel, last) = (RedisChannel.Literal(Guid.NewGuid().ToString()), "");
        await Client.GetSubscriber().SubscribeAsync(channel, (_, message) => last = message);
        return () =>
        {
            var expected = Guid.NewGuid().ToString();
            return Eventually.Is(() => Database.Publish(channel, expected, CommandFlags.FireAndForget) == 0 && last == expected);
        };
    }

    public async ValueTask DisposeAsync()
    {
        await Client.CloseAsync(allowCommandsToComplete: false);
        Host.Dispose();
    }
}
