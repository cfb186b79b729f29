using RedisTopologies.Hosting.Drills.Timeline;

namespace RedisTopologies.Hosting.Drills.Baselines;

/// <summary>Describes how a request behaves when nothing fails.</summary>
internal sealed class RequestBaseline
{
    /// <summary>The factor by which a request must exceed its median duration to count as stalled.</summary>
    private const int StallFactor = 10;

    /// <summary>The seconds up to which no request counts as stalled. It allows for pauses on a busy machine.</summary>
    private const double MinStall = 2;

    /// <summary>The added latency that a user notices, in seconds. The legend in drill-comparison.js states this value.</summary>
    private const double NoticeableDelay = 0.4;

    /// <summary>The largest increase in the share of failed or slow requests that a short baseline can plausibly have missed.</summary>
    private const double MaxMissedShare = 0.35;

    private readonly HashSet<string> _successes;

    /// <summary>Initializes a new instance from completed requests, at least one of which succeeded.</summary>
    public RequestBaseline(IReadOnlyList<RequestResult> results)
    {
        RequestResult[] successes = [.. results.Where(result => result.IsSuccess).OrderBy(result => result.Duration)];
        _successes = [.. successes.Select(result => result.Status!)];
        (Count, Median) = (results.Count, successes[successes.Length / 2].Duration);
        SlowAfter = (2 * Median) + NoticeableDelay;
        StallsAfter = Math.Max(MinStall, Median * StallFactor);
        (Max, MaxWait) = (successes[^1].Duration, results.Max(result => result.Wait));
        FailedShare = (double)results.Count(IsFailed) / Count;
        BadShare = (double)results.Count(IsBad) / Count;
        SlowShare = (double)results.Count(IsSlow) / Count;
    }

    public int Count { get; }

    public double Median { get; }

    public double Max { get; }

    /// <summary>Gets the longest time that the request waited for earlier steps of its journey.</summary>
    public double MaxWait { get; }

    /// <summary>Gets the duration above which users notice a delay.</summary>
    public double SlowAfter { get; }

    /// <summary>Gets the duration above which a request is as bad as a failed one.</summary>
    public double StallsAfter { get; }

    public double FailedShare { get; }

    public double SlowShare { get; }

    public double BadShare { get; }

    /// <summary>Determines whether a request failed. A redirect that the baseline doesn't have may lead to an error page.</summary>
    public bool IsFailed(RequestResult result) =>
        result.Status is { } status && (!result.IsSuccess || (status[0] == '3' && !_successes.Contains(status)));

    public bool IsSlow(RequestResult result) => !IsFailed(result) && result.Duration > SlowAfter;

    /// <summary>Determines whether a request failed or stalled.</summary>
    public bool IsBad(RequestResult result) => IsFailed(result) || result.Duration > StallsAfter;

    /// <summary>Determines whether other requests are similar enough to be part of the same baseline.</summary>
    public bool Resembles(RequestResult[] results) =>
        results.Count(result => IsFailed(result) || IsSlow(result)) <= (FailedShare + SlowShare + MaxMissedShare) * results.Length;

    /// <summary>Returns the highest number of requests that a share in the baseline can explain.</summary>
    /// <param name="share">The share of the baseline's requests that had some property.</param>
    /// <param name="sent">The number of later requests.</param>
    /// <param name="deviations">The number of standard deviations to allow.</param>
    public double GetExpected(double share, int sent, double deviations) =>
        (share * sent) + (deviations * Math.Sqrt(sent * share * (1 - share) * (1 + ((double)sent / Count))));
}
