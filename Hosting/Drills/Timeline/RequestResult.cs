namespace RedisTopologies.Hosting.Drills.Timeline;

/// <summary>Describes one request or health check that the drill sent.</summary>
/// <param name="Start">The time at which it was sent, or at which its journey began.</param>
/// <param name="Duration">The seconds that it took, or has taken so far.</param>
/// <param name="Status">The status code or a phrase that describes the result, or null if the request is still running.</param>
internal sealed record RequestResult(double Start, double Duration, string? Status)
{
    /// <summary>The status of a traffic callback that didn't throw.</summary>
    public const string Completed = "completed";

    /// <summary>The status of a discovered request that returned 404, as it does without a fault.</summary>
    public const string NotFound = "finds no item";

    public const string Healthy = "healthy";
    public const string Degraded = "degraded";

    /// <summary>The status of a request whose session the app no longer accepts.</summary>
    public const string SignedOut = "is signed out";

    /// <summary>The status of a request that didn't read what its journey wrote.</summary>
    public const string Stale = "returns stale data";

    public const string LacksText = "lacks the expected text";
    public const string NeedsLogin = "needs a login";

    /// <summary>The start of the status of a request whose sign-in failed.</summary>
    public const string CannotSignIn = "can't sign in: ";

    /// <summary>The start of the status of a request that needs the result of an earlier one.</summary>
    public const string Skipped = "isn't sent, because ";

    /// <summary>The suffix of a status that indicates that an earlier request received no response.</summary>
    public const string NoResponse = "gets no response";

    /// <summary>The suffix of a status that indicates that a rate limit rejected an earlier request.</summary>
    public const string RateLimited = "returns 429";

    /// <summary>Gets the seconds after <see cref="Start"/> for which the request waited for earlier steps of its journey.</summary>
    public double Wait { get; init; }

    internal double End => Start + Duration;

    internal bool IsSuccess => Status is Completed or NotFound or Healthy or Degraded or ['2' or '3', _, _];

    internal bool HasStatusCode => Status is [>= '1' and <= '5', _, _];

    internal bool IsSkipped => Status?.StartsWith(Skipped, StringComparison.Ordinal) == true;

    internal bool IsRateLimited => Status is "429" || Mentions(RateLimited);

    internal bool LacksSession => Status is NeedsLogin || Mentions(SignedOut) || Mentions(CannotSignIn);

    /// <summary>
    /// Gets a value indicating whether the app responded. For a skipped request, the value is that of the earlier step that failed.
    /// </summary>
    internal bool IsResponse =>
        HasStatusCode || Status is Completed or NotFound or Stale or LacksText || ((LacksSession || IsSkipped) && !Mentions(NoResponse));

    private bool Mentions(string phrase) => Status?.Contains(phrase, StringComparison.Ordinal) == true;
}
