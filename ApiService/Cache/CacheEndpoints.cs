using System.ComponentModel;
using ApiService.Problems;
using ApiService.Topologies;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Mvc;
using RedisLib;

namespace ApiService.Cache;

using ReadAnswer = Results<Ok<CacheAnswer>, ProblemHttpResult, ValidationProblem>;
using WriteAnswer = Results<Ok<CacheAnswer>, ValidationProblem>;

/// <summary>
/// Defines the endpoints that read and write string values. Requests go to the topology named in the route, or to the one set in
/// <c>Redis:Mode</c> if the route names none.
/// </summary>
internal static class CacheEndpoints
{
    private const string ModeDescription = "The topology to use: master-replica, sentinel, cluster or raft.";

    public static void MapCache(this IEndpointRouteBuilder routes)
    {
        var cache = routes.MapGroup("").WithTags("cache").ProducesProblem(StatusCodes.Status503ServiceUnavailable);
        cache.MapGet("/cache", FromDefault(DefaultRead))
            .WithReadMetadata("Reads a key from a replica, or from the primary if no replica is available.");
        cache.MapGet("/{mode}/cache", FromMode(DefaultRead)).WithReadMetadata("Reads a key from the specified topology.");
        cache.MapGet("/cache/random", FromDefault(RandomRead))
            .WithReadMetadata("Reads a key from a random node that can serve it.");
        cache.MapGet("/{mode}/cache/random", FromMode(RandomRead))
            .WithReadMetadata("Reads a key from a random node in the specified topology.");
        cache.MapPost("/cache", WriteToDefault).WithWriteMetadata("Sets a key on the primary.");
        cache.MapPost("/{mode}/cache", WriteToMode).WithWriteMetadata("Sets a key on the primary of the specified topology.");
    }

    private static ValueTask<ReadResult> DefaultRead(IRedisConnection redis, string key, CancellationToken cancellationToken) =>
        redis.ReadAsync(key, cancellationToken);

    private static ValueTask<ReadResult> RandomRead(IRedisConnection redis, string key, CancellationToken cancellationToken) =>
        redis.ReadRandomAsync(key, cancellationToken);

    private static void WithReadMetadata(this RouteHandlerBuilder route, string summary) => route
        .WithSummary(summary)
        .ProducesProblem(StatusCodes.Status404NotFound)
        .ProducesProblem(StatusCodes.Status409Conflict);

    private static void WithWriteMetadata(this RouteHandlerBuilder route, string summary) => route
        .WithSummary(summary)
        .WithMetadata(new RequestSizeLimitAttribute(CacheLimits.MaxBodyBytes), new WritesData())
        .ProducesProblem(StatusCodes.Status413PayloadTooLarge)
        .ProducesProblem(StatusCodes.Status415UnsupportedMediaType);

    private static Delegate FromDefault(ReadStrategy strategy) =>
        ([Description(CacheLimits.KeyDescription)] string? key, ConfiguredTopologies topologies, CancellationToken cancellationToken) =>
            ReadAsync(topologies.Default, strategy, key, cancellationToken);

    private static Delegate FromMode(ReadStrategy strategy) => (
        [Description(ModeDescription)] string mode,
        [Description(CacheLimits.KeyDescription)] string? key,
        ConfiguredTopologies topologies,
        CancellationToken cancellationToken) =>
        topologies.TryGet(mode, out var redis)
            ? ReadAsync(redis, strategy, key, cancellationToken)
            : Task.FromResult<ReadAnswer>(ProblemFactory.Invalid("mode", topologies.GetNotFoundMessage(mode)));

    private static Task<WriteAnswer> WriteToDefault(
        CacheEntry entry, ConfiguredTopologies topologies, CancellationToken cancellationToken) =>
        WriteAsync(topologies.Default, entry, cancellationToken);

    private static Task<WriteAnswer> WriteToMode(
        [Description(ModeDescription)] string mode,
        CacheEntry entry,
        ConfiguredTopologies topologies,
        CancellationToken cancellationToken) =>
        topologies.TryGet(mode, out var redis)
            ? WriteAsync(redis, entry, cancellationToken)
            : Task.FromResult<WriteAnswer>(ProblemFactory.Invalid("mode", topologies.GetNotFoundMessage(mode)));

    private static async Task<ReadAnswer> ReadAsync(
        IRedisConnection redis, ReadStrategy strategy, string? key, CancellationToken cancellationToken) =>
        CacheLimits.ValidateKey(key) is { } error
            ? ProblemFactory.Invalid("key", error)
            : ToResponse(redis, key!, await strategy(redis, key!, cancellationToken));

    private static ReadAnswer ToResponse(IRedisConnection redis, string key, in ReadResult read) => read.Value is null
        ? ProblemFactory.NoSuchKey(redis, key, read)
        : TypedResults.Ok(CacheAnswer.From(redis, key, read));

    private static async Task<WriteAnswer> WriteAsync(IRedisConnection redis, CacheEntry entry, CancellationToken cancellationToken)
    {
        if (entry.Validate() is { Count: > 0 } errors)
        {
            return TypedResults.ValidationProblem(errors);
        }

        var value = entry.Value.GetValueOrDefault();
        var write = await redis.WriteAsync(entry.Key, value, cancellationToken);
        return TypedResults.Ok(CacheAnswer.From(redis, entry.Key, value, write));
    }

    /// <summary>Represents a strategy for reading a key, such as reading from a random node.</summary>
    private delegate ValueTask<ReadResult> ReadStrategy(IRedisConnection redis, string key, CancellationToken cancellationToken);
}
