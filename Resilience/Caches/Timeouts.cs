using System.Collections.Concurrent;
using System.Diagnostics;
using System.Runtime.CompilerServices;

namespace RedisTopologies.Resilience.Caches;

/// <summary>Times out the operations of one cache. A single loop checks all of them, because a timer for each call is costly.</summary>
/// <remarks>Time is counted in iterations, so that a paused or starved process doesn't blame Redis for its own delay.</remarks>
/// <param name="timeout">How long an operation can take.</param>
/// <param name="isReceiving">Returns whether to keep waiting for an operation, given its key and start timestamp.</param>
internal sealed class Timeouts(TimeSpan timeout, Func<string, long, bool> isReceiving)
{
    /// <summary>The longest interval between checks, which limits how late a timeout or a cancellation is noticed.</summary>
    private static readonly TimeSpan MaxTick = TimeSpan.FromMilliseconds(50);

    private readonly TimeSpan _tick = timeout < MaxTick ? timeout : MaxTick;
    private readonly ConcurrentQueue<Wait> _waits = [];
    private int _isRunning;

    /// <summary>Waits until an operation completes, it times out, or the token is canceled. Never throws.</summary>
    /// <remarks>Pass a null key if the operation uses several servers. Arriving replies then don't extend the timeout.</remarks>
    public Wait WaitAsync(Task operation, string? key, CancellationToken token) => new(this, operation, key, token);

    private async Task RunAsync()
    {
        do
        {
            await Task.Delay(_tick).ConfigureAwait(false);

            // Timers run ahead of queued work. If the thread pool is busy, let the replies that have arrived be processed first.
            await Task.Yield();
            for (var count = _waits.Count; count > 0 && _waits.TryDequeue(out var wait); count--)
            {
                wait.Check();
            }

            Interlocked.Exchange(ref _isRunning, 0);
        }
        while (!_waits.IsEmpty && Interlocked.Exchange(ref _isRunning, 1) == 0);
    }

    private bool HasExpired(TimeSpan age, string? key, long startedAt) => age > timeout && (key is null || !isReceiving(key, startedAt));

    /// <summary>An awaitable that resumes its caller when the operation completes or the loop gives up on it.</summary>
    internal sealed class Wait(Timeouts owner, Task operation, string? key, CancellationToken token) : ICriticalNotifyCompletion
    {
        private readonly long _startedAt = Stopwatch.GetTimestamp();
        private Task _operation = operation;
        private Action? _continuation;
        private TimeSpan _age;

        public bool IsCompleted => _operation.IsCompleted;

        public Wait GetAwaiter() => this;

        public void GetResult()
        {
        }

        public void OnCompleted(Action continuation) => UnsafeOnCompleted(continuation);

        public void UnsafeOnCompleted(Action continuation)
        {
            _continuation = continuation;
            owner._waits.Enqueue(this);
            if (Volatile.Read(ref owner._isRunning) == 0 && Interlocked.Exchange(ref owner._isRunning, 1) == 0)
            {
                Background.Run(owner.RunAsync);
            }

            _operation.ConfigureAwait(false).GetAwaiter().UnsafeOnCompleted(OnOperationCompleted);
        }

        public void Check()
        {
            _age += owner._tick;
            if (_continuation is not null && (token.IsCancellationRequested || owner.HasExpired(_age, key, _startedAt)))
            {
                ThreadPool.UnsafeQueueUserWorkItem(static wait => wait.Resume(), this, preferLocal: false);
            }
            else if (_continuation is not null)
            {
                owner._waits.Enqueue(this);
            }
        }

        private void OnOperationCompleted()
        {
            // Observe any exception. Then drop the task, so that the queue doesn't keep its result in memory until the next check.
            (_, _operation) = (_operation.Exception, Task.CompletedTask);
            Resume();
        }

        private void Resume() => Interlocked.Exchange(ref _continuation, null)?.Invoke();
    }
}
