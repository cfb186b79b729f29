using System.Text.Json;
using ApiService.Clients;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Mvc;
using RedisLib;

namespace ApiService.Problems;

/// <summary>Creates the API's problem details (RFC 9457) responses.</summary>
internal static class ProblemFactory
{
    /// <summary>Creates a 400 response for a single invalid field.</summary>
    public static ValidationProblem Invalid(string field, string problem) => TypedResults.ValidationProblem([new(field, [problem])]);

    /// <summary>
    /// Creates a 400 response for a request body that couldn't be deserialized. The exception's message isn't returned, because it contains
    /// .NET type names.
    /// </summary>
    public static ValidationProblem InvalidBody(Exception? cause) => cause switch
    {
        JsonException { InnerException: JsonException } syntax =>
            Invalid("body", $"The body is not valid JSON (line {syntax.LineNumber + 1}, byte {syntax.BytePositionInLine + 1})."),
        JsonException { Path: ['$', '.', .. var field] } => Invalid(field.ToLowerInvariant(), "Send a string of valid Unicode text."),
        _ => Invalid("body", """The body is missing or is not a JSON object. Send {"key":"...","value":"..."}."""),
    };

    /// <summary>
    /// Creates a 404 response for a key that doesn't exist. The cache endpoints return 404 for no other reason, so callers can treat it as
    /// a cache miss.
    /// </summary>
    public static ProblemHttpResult NoSuchKey(IRedisConnection redis, string key, in ReadResult read) => TypedResults.Problem(
        title: "No such key",
        detail: $"The key '{key}' doesn't exist.",
        statusCode: StatusCodes.Status404NotFound,
        extensions:
        [
            new("mode", ModeNames.Of(redis.Mode)),
            new("key", key),
            new("servedBy", read.ServedBy.ToString()),
            new("master", read.Master?.ToString()),
            new("replica", read.Replica?.ToString()),
            new("client", redis.ClientName()),
        ]);

    /// <summary>Creates the problem details for a Redis or network failure.</summary>
    public static ProblemDetails From(RedisFailure failure, string topology, string client)
    {
        var problem = new ProblemDetails { Status = failure.Status, Title = failure.Title, Detail = failure.Detail };
        problem.Extensions["mode"] = topology;
        problem.Extensions["client"] = client;
        if (failure.Node is { } node)
        {
            problem.Extensions["node"] = node.ToString();
        }

        if (failure.MayHaveBeenApplied is { } mayHaveBeenApplied)
        {
            problem.Extensions["mayHaveBeenApplied"] = mayHaveBeenApplied;
        }

        return problem;
    }
}
