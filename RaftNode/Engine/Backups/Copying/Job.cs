namespace RaftNode.Backups.Copying;

/// <summary>One call of the store at a time. It runs on the thread pool, and its result takes effect on the event loop.</summary>
internal sealed class Job(Action failed)
{
    /// <summary>The pause after a failure, in milliseconds. The store's client has made the quick retries already.</summary>
    private const long RetryDelay = 5000;

    private Task<Action>? _running;
    private long _retriesAt;

    public bool IsRunning => _running is not null;

    /// <summary>Whether it has failed and waits for the next attempt.</summary>
    public bool IsPausing => _retriesAt != 0;

    /// <summary>The last failure, until the owner clears it.</summary>
    public string? Problem { get; set; }

    /// <summary>Begins work that returns the action for the event loop.</summary>
    public void Begin(Func<Task<Action>> work) => _running = Task.Run(work);

    /// <summary>Takes the result of finished work, and returns whether more may begin.</summary>
    public bool TryFinish(long now)
    {
        if (_running is { IsCompleted: true } done)
        {
            _running = null;
            if (done.IsCompletedSuccessfully)
            {
                done.Result();
            }
            else
            {
                Fail(done.Exception!.InnerException!.Message, now);
            }
        }

        _retriesAt = now >= _retriesAt ? 0 : _retriesAt;
        return !IsRunning && !IsPausing;
    }

    /// <summary>Blocks until the work has finished, and returns false if the time runs out first.</summary>
    public bool Wait(TimeSpan time) => time > TimeSpan.Zero && (_running is null || Task.WaitAny([_running], time) == 0);

    public void Fail(string problem, long now)
    {
        (Problem, _retriesAt) = (problem, now + RetryDelay);
        failed();
    }

    public void RetryAtOnce() => _retriesAt = 0;
}
