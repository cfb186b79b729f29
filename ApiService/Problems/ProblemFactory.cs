using ApiService.Clients;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Mvc;
using RedisLib;

namespace ApiService.Problems;

/// <summary>Creates the API's problem details (RFC 9457) responses.</summary>
internal static class ProblemFactory
{
    /// <summary>Creates a 400 response for a single invalid field.</summary>
    public static ValidationProblem Invalid(string field, string problem) => Invalid([new FieldError(field, problem)]);

    /// <summary>Creates a 400 response that lists every invalid field.</summary>
    public static ValidationProblem Invalid(IReadOnlyList<FieldError> problems) =>
        TypedResults.ValidationProblem(problems
            .GroupBy(problem => problem.Field, problem => problem.Text, StringComparer.Ordinal)
            .ToDictionary(group => group.Key, group => group.ToArray(), StringComparer.Ordinal));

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

/// <summary>A validation error for one field of a request.</summary>
/// <param name="Field">The name of the query parameter or JSON property, or <c>body</c> for the body as a whole.</param>
/// <param name="Text">The error message.</param>
internal readonly record struct FieldError(string Field, string Text);
