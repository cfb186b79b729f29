namespace RedisTopologies.Hosting.Control.Observation;

/// <summary>Runs a query on demand and shares its results, so that it runs only as often as its most frequent consumer needs.</summary>
/// <param name="query">Runs the query. Calls can overlap.</param>
/// <param name="time">The time provider.</param>
/// <param name="record">Returns the value to publish for a result. Calls are serialized and in chronological order.</param>
internal sealed class SharedPoll<T>(Func<Task<T>> query, TimeProvider time, Func<T, T>? record = null)
    where T : class
{
    private readonly Lock _gate = new();
    private readonly SortedList<long, long> _pendingSince = [];
    private volatile TaskCompletionSource _published = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile T? _latest;
    private Task<T>? _newest;
    private long _startedAt;
    private long _startedCount;
    private long _publishedCount;

    /// <summary>Gets a callback that receives each published result and the duration of its query. Calls are serialized.</summary>
    public Action<T, TimeSpan>? Published { get; init; }

    /// <summary>Gets the latest result, or null if there is none yet.</summary>
    public T? Latest => _latest;

    /// <summary>Gets a task that completes when the next result is published.</summary>
    public Task Next => _published.Task;

    /// <summary>Gets the age of the oldest unfinished query, or zero if there is none.</summary>
    public TimeSpan WaitingTime
    {
        get
        {
            lock (_gate)
            {
                return _pendingSince.Count == 0 ? TimeSpan.Zero : time.GetElapsedTime(_pendingSince.GetValueAtIndex(0));
            }
        }
    }

    /// <summary>Starts a query, and returns its result or a newer one.</summary>
    public Task<T> PollAsync()
    {
        lock (_gate)
        {
            _startedAt = time.GetTimestamp();
            _pendingSince.Add(++_startedCount, _startedAt);
            return _newest = RunAsync(_startedCount);
        }
    }

    /// <summary>Returns the last query if it's unfinished or younger than <paramref name="maxAge"/>. Otherwise, starts one.</summary>
    public Task<T> ShareAsync(TimeSpan maxAge)
    {
        lock (_gate)
        {
            return _newest is { } last && (!last.IsCompleted || time.GetElapsedTime(_startedAt) < maxAge) ? last : PollAsync();
        }
    }

    private async Task<T> RunAsync(long number)
    {
        try
        {
            var result = await query().ConfigureAwait(false);
            lock (_gate)
            {
                // Discard the result if a later query has already finished. An outdated result could restore a former master.
                if (number > _publishedCount)
                {
                    (_latest, _publishedCount) = (record is null ? result : record(result), number);
                    Published?.Invoke(_latest, time.GetElapsedTime(_pendingSince[number]));
                    var published = _published;
                    _published = new(TaskCreationOptions.RunContinuationsAsynchronously);
                    published.SetResult();
                }

                return _latest!;
            }
        }
        finally
        {
            lock (_gate)
            {
                _pendingSince.Remove(number);
            }
        }
    }
}
