using System.ComponentModel;
using ApiService.Problems;
using ApiService.Topologies;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Http.Metadata;
using RedisLib;

namespace ApiService.Cache;

using ReadAnswer = Results<CacheResult, ProblemHttpResult, ValidationProblem>;
using WriteAnswer = Results<CacheResult, ValidationProblem>;

/// <summary>
/// Defines the endpoints that read and write string values. Requests go to the topology named in the route, or to the one set in
/// <c>Redis:Mode</c> if the route names none.
/// </summary>
internal static class CacheEndpoints
{
    private const string ModeDescription = "The topology to use: master-replica, sentinel, cluster or raft.";

    public static void AddCache(this WebApplicationBuilder builder) => builder.Services.AddSingleton(_ => BodyMemoryBudget.CreateDefault());

    public static void MapCache(this IEndpointRouteBuilder routes)
    {
        var cache = routes.MapGroup("").WithTags("cache").ProducesProblem(StatusCodes.Status503ServiceUnavailable);
        cache.MapGet("/cache", FromDefault(DefaultRead))
            .WithReadMetadata("Reads a key from a replica, or from the master if no replica is available.");
        cache.MapGet("/{mode}/cache", FromMode(DefaultRead)).WithReadMetadata("Reads a key from the specified topology.");
        cache.MapGet("/cache/random", FromDefault(RandomRead))
            .WithReadMetadata("Reads a key from a random node that can serve it.");
        cache.MapGet("/{mode}/cache/random", FromMode(RandomRead))
            .WithReadMetadata("Reads a key from a random node in the specified topology.");
        cache.MapPost("/cache", WriteToDefault).WithWriteMetadata("Sets a key on the master.");
        cache.MapPost("/{mode}/cache", WriteToMode).WithWriteMetadata("Sets a key on the master of the specified topology.");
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
        .WithMetadata(new NoRequestSizeLimit(), new WritesData())
        .Accepts<CacheEntry>("application/json")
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
        HttpRequest request, ConfiguredTopologies topologies, BodyMemoryBudget memory, CancellationToken cancellationToken) =>
        WriteAsync(topologies.Default, request, memory, cancellationToken);

    private static Task<WriteAnswer> WriteToMode(
        [Description(ModeDescription)] string mode,
        HttpRequest request,
        ConfiguredTopologies topologies,
        BodyMemoryBudget memory,
        CancellationToken cancellationToken) =>
        topologies.TryGet(mode, out var redis)
            ? WriteAsync(redis, request, memory, cancellationToken)
            : Task.FromResult<WriteAnswer>(ProblemFactory.Invalid("mode", topologies.GetNotFoundMessage(mode)));

    private static async Task<ReadAnswer> ReadAsync(
        IRedisConnection redis, ReadStrategy strategy, string? key, CancellationToken cancellationToken) =>
        CacheLimits.ValidateKey(key) is { } error
            ? ProblemFactory.Invalid("key", error)
            : ToResponse(redis, key!, await strategy(redis, key!, cancellationToken));

    private static ReadAnswer ToResponse(IRedisConnection redis, string key, in ReadResult read) => read.Value is null
        ? ProblemFactory.NoSuchKey(redis, key, read)
        : new CacheResult(CacheAnswer.From(redis, key, read));

    private static async Task<WriteAnswer> WriteAsync(
        IRedisConnection redis, HttpRequest request, BodyMemoryBudget memory, CancellationToken cancellationToken)
    {
        using var body = new RequestBody(memory);
        if (await body.ReadAsync(request, CacheLimits.MaxBodyBytes, cancellationToken) is not { } bytes)
        {
            return ProblemFactory.Invalid("value", CacheLimits.ValueTooLong);
        }

        if (CacheEntryParser.Parse(bytes, out var errors) is not { } entry)
        {
            return ProblemFactory.Invalid(errors);
        }

        var write = await redis.WriteAsync(entry.Key, entry.Value, cancellationToken);
        return new CacheResult(CacheAnswer.From(redis, entry, write));
    }

    /// <summary>Represents a strategy for reading a key, such as reading from a random node.</summary>
    private delegate ValueTask<ReadResult> ReadStrategy(IRedisConnection redis, string key, CancellationToken cancellationToken);

    /// <summary>
    /// Disables Kestrel's default 30 MB request size limit. <see cref="RequestBody"/> enforces the API's own limit so that the error
    /// response can identify the field that is too long.
    /// </summary>
    private sealed class NoRequestSizeLimit : IRequestSizeLimitMetadata
    {
        public long? MaxRequestBodySize => null;
    }
}
