namespace RaftNode.Backups.Copying;

/// <summary>Runs one backup store operation at a time on the thread pool, and applies its result on the event loop.</summary>
internal sealed class BackupJob(Action failed)
{
    /// <summary>
    /// The delay before retrying after a failure, in milliseconds. The storage client has already performed its own fast retries.
    /// </summary>
    private const long RetryDelay = 5000;

    private Task<Action>? _running;
    private long _retriesAt;

    public bool IsRunning => _running is not null;

    /// <summary>Gets a value indicating whether the job has failed and is waiting for its retry delay to elapse.</summary>
    public bool IsBackingOff => _retriesAt != 0;

    /// <summary>Gets or sets the most recent error. The owner of the job is responsible for clearing it.</summary>
    public string? Error { get; set; }

    /// <summary>Starts an operation on the thread pool. The operation returns a continuation to run on the event loop.</summary>
    public void Begin(Func<Task<Action>> work) => _running = Task.Run(work);

    /// <summary>Applies the result of the operation if it has completed. Returns true if a new operation can start.</summary>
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
        return !IsRunning && !IsBackingOff;
    }

    /// <summary>Blocks until the operation completes. Returns false if the timeout expires first.</summary>
    public bool Wait(TimeSpan time) => time > TimeSpan.Zero && (_running is null || Task.WaitAny([_running], time) == 0);

    public void Fail(string error, long now)
    {
        (Error, _retriesAt) = (error, now + RetryDelay);
        failed();
    }

    public void RetryNow() => _retriesAt = 0;
}
