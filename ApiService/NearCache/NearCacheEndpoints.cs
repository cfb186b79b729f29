using System.ComponentModel;
using System.Diagnostics;
using System.Text;
using ApiService.Cache;
using ApiService.Problems;
using ApiService.Topologies;
using Microsoft.AspNetCore.Http.HttpResults;
using RedisLib;

namespace ApiService.NearCache;

/// <summary>Defines the endpoint that reads through the near cache, and its demo page.</summary>
internal static class NearCacheEndpoints
{
    public const string PagePath = "/docs/near-cache";

    /// <summary>
    /// The maximum number of bytes of a value to include in the response. This is enough to see whether the value has changed.
    /// </summary>
    private const int PreviewBytes = 1024;

    public static void AddNearCache(this WebApplicationBuilder builder) => builder.Services.AddSingleton<CachingConnections>();

    public static void MapNearCache(this IEndpointRouteBuilder routes)
    {
        routes.MapGet("/{mode}/near-cache", ReadAsync)
            .WithTags("near cache")
            .WithSummary("Reads a key through RedisLib's near cache and reports whether it was served locally or by a server.")
            .ProducesProblem(StatusCodes.Status409Conflict)
            .ProducesProblem(StatusCodes.Status503ServiceUnavailable);
        routes.MapGet(PagePath, () => TypedResults.Stream(OpenPage(), "text/html; charset=utf-8"))
            .ExcludeFromDescription()
            .AllowAnonymous();
    }

    private static Stream OpenPage() =>
        typeof(NearCacheEndpoints).Assembly.GetManifestResourceStream(typeof(NearCacheEndpoints), "page.html")!;

    private static async Task<Results<Ok<NearCacheAnswer>, ValidationProblem>> ReadAsync(
        [Description("The name of a topology, such as raft.")] string mode,
        [Description(CacheLimits.KeyDescription)] string? key,
        ConfiguredTopologies topologies,
        CachingConnections connections,
        CancellationToken cancellationToken)
    {
        if (!topologies.TryGet(mode, out var topology))
        {
            return ProblemFactory.Invalid("mode", topologies.GetNotFoundMessage(mode));
        }

        if (CacheLimits.ValidateKey(key) is { } error)
        {
            return ProblemFactory.Invalid("key", error);
        }

        var redis = connections.Get(topology.Name);
        var start = Stopwatch.GetTimestamp();
        var read = await redis.ReadAsync(key!, cancellationToken);
        var microseconds = Stopwatch.GetElapsedTime(start).TotalMicroseconds;
        var preview = read.Value is { } value ? Encoding.UTF8.GetString(value, 0, Math.Min(value.Length, PreviewBytes)) : null;
        return TypedResults.Ok(new NearCacheAnswer(key!, preview, read.IsLocal, read.ServedBy, microseconds, redis.NearCacheStatistics));
    }
}

/// <summary>The result of a read through the near cache.</summary>
/// <param name="Key">The key.</param>
/// <param name="Preview">The first 1,024 bytes of the value, or null if the key doesn't exist.</param>
/// <param name="IsLocal">Whether the value was served from the near cache.</param>
/// <param name="ServedBy">The node that the value came from.</param>
/// <param name="ElapsedMicroseconds">The duration of the read in microseconds, excluding HTTP overhead.</param>
/// <param name="Statistics">The near cache statistics, or null if Redis:NearCache disables the cache.</param>
internal sealed record NearCacheAnswer(
    string Key, string? Preview, bool IsLocal, RedisEndpoint ServedBy, double ElapsedMicroseconds, NearCacheStatistics? Statistics);
