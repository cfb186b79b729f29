using RedisLib;

namespace ApiService.Problems;

/// <summary>Describes how a Redis client exception maps to an HTTP error response.</summary>
/// <param name="Status">The HTTP status code.</param>
/// <param name="Title">A fixed summary of the type of failure.</param>
/// <param name="Detail">The details of this failure.</param>
/// <param name="RetryAfter">The suggested retry delay, or null if retrying won't help.</param>
/// <param name="MayHaveBeenApplied">Whether the write may have been applied despite the error, or null if not applicable.</param>
/// <param name="Node">The last node that rejected the command or failed to respond, or null if the node is unknown.</param>
internal sealed record RedisFailure(
    int Status, string Title, string Detail, TimeSpan? RetryAfter, bool? MayHaveBeenApplied, RedisEndpoint? Node)
{
    /// <summary>
    /// The suggested retry delay for transient errors. One second is the smallest nonzero Retry-After value and roughly the duration of a
    /// fast failover.
    /// </summary>
    private static readonly TimeSpan DefaultRetryAfter = TimeSpan.FromSeconds(1);

    /// <summary>The Redis error codes that indicate a transient condition: out of memory, or unable to write to disk.</summary>
    /// <remarks>Failover and loading errors aren't listed because the client library retries them until the operation times out.</remarks>
    private static readonly HashSet<string> TransientErrors = new(StringComparer.Ordinal) { "OOM", "MISCONF" };

    /// <summary>Maps an exception to a failure description, or returns <see langword="null"/> if it is not a Redis exception.</summary>
    public static RedisFailure? From(Exception exception) => exception switch
    {
        RedisUnavailableException unavailable => new(
            StatusCodes.Status503ServiceUnavailable,
            "The topology is temporarily unavailable",
            unavailable.Message,
            unavailable.RetryAfter,
            unavailable.MayHaveBeenApplied,
            GetLastNode(unavailable)),
        RedisServerException serverError => FromReply(serverError),
        _ => null,
    };

    private static RedisEndpoint? GetLastNode(RedisUnavailableException unavailable) => unavailable.InnerException switch
    {
        RedisConnectionException connectionError => connectionError.Endpoint,
        RedisServerException serverError => serverError.Endpoint,
        _ => null,
    };

    private static RedisFailure FromReply(RedisServerException serverError) => serverError.Code switch
    {
        "WRONGTYPE" => new(
            StatusCodes.Status409Conflict, "The key holds the wrong type of value", serverError.ServerMessage, null, null,
            serverError.Endpoint),
        { } code when TransientErrors.Contains(code) => new(
            StatusCodes.Status503ServiceUnavailable,
            "Redis temporarily rejected the command",
            serverError.ServerMessage,
            DefaultRetryAfter,
            false,
            serverError.Endpoint),
        _ => new(
            StatusCodes.Status502BadGateway, "Redis rejected the command", serverError.ServerMessage, null, false, serverError.Endpoint),
    };

    /// <summary>
    /// Gets the value of the Retry-After header in whole seconds (at least 1), or <see langword="null"/> to omit the header.
    /// </summary>
    public int? RetryAfterSeconds => RetryAfter is { } delay ? (int)Math.Max(1, Math.Ceiling(delay.TotalSeconds)) : null;
}
