namespace RaftNode.Server.Features.Persistence.AppendOnly;

/// <summary>
/// Applies exponential backoff to automatic AOF rewrites that keep failing, because each attempt leaves another incremental file behind.
/// </summary>
internal sealed class RewriteBackoff(TimeProvider time)
{
    /// <summary>
    /// The number of attempts before backoff begins, as in Redis. The delay then starts at one minute and doubles, up to one hour.
    /// </summary>
    private const int AttemptsBeforeBackoff = 3;

    private static readonly TimeSpan FirstDelay = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan MaxDelay = TimeSpan.FromHours(1);

    private long _failedAt;

    /// <summary>Gets the number of consecutive failed rewrites.</summary>
    public int Failures { get; private set; }

    /// <summary>Gets whether the next automatic rewrite must wait for the backoff delay to elapse.</summary>
    public bool IsActive => Failures >= AttemptsBeforeBackoff && time.GetElapsedTime(_failedAt) < Delay;

    private TimeSpan Delay
    {
        get
        {
            var doublings = Math.Min(Failures - AttemptsBeforeBackoff, 6);
            var delay = FirstDelay * (1 << doublings);
            return delay < MaxDelay ? delay : MaxDelay;
        }
    }

    public void RecordFailure()
    {
        Failures++;
        _failedAt = time.GetTimestamp();
    }

    /// <summary>Resets the failure count after a successful rewrite or when a rewrite is scheduled.</summary>
    public void Reset() => Failures = 0;
}
