using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Logging;

namespace Resilience.Bench.App;

/// <summary>The web app that the benchmarks measure. Each instance runs in its own process.</summary>
internal static class MeasuredApp
{
    public static async Task RunAsync(string[] arguments)
    {
        var builder = WebApplication.CreateSlimBuilder([.. arguments, "--hostBuilder:reloadConfigOnChange=false"]);
        builder.Logging.SetMinimumLevel(LogLevel.None).AddFilter("RedisTopologies", LogLevel.Information)
            .AddSimpleConsole(console => console.SingleLine = true).AddConsole(console => console.LogToStandardErrorThreshold = default);
        Setups.Add(builder, builder.Configuration.GetValue<Setup>("setup"));
        if (builder.Configuration.GetValue<int>("threads") is > 0 and var threads)
        {
            ThreadPool.SetMinThreads(threads, 1);
        }

        using var counters = new Counters();
        await using var app = builder.Build();
        app.Use(ReportErrorsAsync).UseOutputCache();
        app.MapHealthChecks("/health");
        app.MapGet("/counters", (bool collect) => counters.Read(collect));
        new CacheEndpoints(app, counters).Map();
        CommandEndpoints.Map(app);
        await app.RunAsync();
    }

    private static async Task ReportErrorsAsync(HttpContext context, RequestDelegate next)
    {
        try
        {
            await next(context);
        }
        catch (Exception exception) when (!context.Response.HasStarted)
        {
            await Results.Text($"{exception.GetType().Name}: {exception.Message}", statusCode: 500).ExecuteAsync(context);
        }
    }
}
