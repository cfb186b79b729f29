using System.Diagnostics;
using System.Net.Sockets;
using Bench;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using StackExchange.Redis;

namespace Drills;

/// <summary>The app that the <c>overhead</c> benchmark drills.</summary>
internal static class App
{
    public const int CommandsPerSecond = 10_000;

    private const int LatencyRequests = 2000;
    private const int BatchesPerSecond = 100;

    /// <summary>Adds a Redis server without a password, and an app named <c>{name}-app</c> that uses it.</summary>
    public static void Add(IDistributedApplicationBuilder builder, string name)
    {
        var cache = builder.AddRedis(name).WithPassword(null).WithFaultInjection();
        cache.AsTopology().WithRuntime(RedisRuntime.Process).WithTls(false);
        builder.AddExecutable($"{name}-app", "dotnet", AppContext.BaseDirectory, typeof(App).Assembly.Location, "app")
            .WithHttpEndpoint(env: "ASPNETCORE_HTTP_PORTS").WithReference(cache, "cache").WaitFor(cache);
    }

    public static async Task RunAsync()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.Configuration["urls"] = $"http://127.0.0.1:{builder.Configuration["HTTP_PORTS"]}";
        var redis = await ConnectionMultiplexer.ConnectAsync(builder.Configuration["ConnectionStrings:cache"]!);
        var database = redis.GetDatabase();
        var app = builder.Build();
        app.MapGet("/latency", MeasureLatency);
        app.MapGet("/load", (int seconds) => SendLoadAsync(database, seconds));
        app.MapGet("/", async () =>
        {
            await database.StringGetAsync($"page:{Guid.NewGuid()}");
            return Results.Ok();
        });
        await app.RunAsync();
    }

    /// <summary>Writes distinct keys at a fixed rate, and returns their number. Half are words, which are harder to generalize.</summary>
    private static async Task<int> SendLoadAsync(IDatabase database, int seconds)
    {
        static string GetWord(int number) => string.Concat($"{number}".Select(digit => (char)(digit - '0' + 'k')));
        var sent = 0;
        for (var clock = Stopwatch.StartNew(); sent < seconds * CommandsPerSecond; await Task.Delay(1000 / BatchesPerSecond))
        {
            var due = (int)(Math.Min(clock.Elapsed.TotalSeconds, seconds) * CommandsPerSecond);
            await Task.WhenAll(Enumerable.Range(sent, due - sent).Select(number =>
                database.StringSetAsync(number % 2 == 0 ? $"item:{number}" : $"{GetWord(number % 999)}:{GetWord(number)}", "value")));
            sent = due;
        }

        return sent;
    }

    /// <summary>Returns the median latency of <c>GET</c> on a port, in milliseconds.</summary>
    private static double MeasureLatency(int port)
    {
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        socket.Connect("127.0.0.1", port);
        var (reply, times) = (new byte[64], new double[LatencyRequests]);
        for (var index = 0; index < times.Length; index++)
        {
            var start = Stopwatch.GetTimestamp();
            socket.Send("*2\r\n$3\r\nGET\r\n$15\r\nuser:12345:cart\r\n"u8);
            socket.Receive(reply);
            times[index] = Stopwatch.GetElapsedTime(start).TotalMilliseconds;
        }

        return Stats.Median(times);
    }
}
