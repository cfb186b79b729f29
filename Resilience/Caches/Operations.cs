using System.Net.Sockets;
using StackExchange.Redis;

namespace RedisTopologies.Resilience.Caches;

/// <summary>Waits for cache operations and classifies their outcomes.</summary>
internal static class Operations
{
    /// <summary>
    /// The number of consecutive waits that a timeout is divided into. A process pause expires only the current wait, so it doesn't cause a
    /// timeout.
    /// </summary>
    private const int TimeoutParts = 3;

    /// <summary>How long background work waits for an operation that the client never completes.</summary>
    private static readonly TimeSpan BackgroundTimeout = TimeSpan.FromMinutes(2);

    /// <summary>Waits until an operation completes, the timeout elapses, or the token is canceled. Never throws.</summary>
    public static async ValueTask WaitQuietlyAsync(this Task operation, TimeSpan timeout, Caller caller)
    {
        var part = timeout == Timeout.InfiniteTimeSpan ? timeout : timeout / TimeoutParts;
        for (var i = 0; i < TimeoutParts && !operation.IsCompleted && !caller.Token.IsCancellationRequested; i++)
        {
            if (caller.IsBlocking)
            {
                Task.WaitAny([operation], part);
                continue;
            }

            await operation.WaitAsync(part, caller.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!operation.IsCompleted)
            {
                // Timers run ahead of queued work. If the thread pool is busy, let a reply that has arrived be processed first.
                await Task.Yield();
            }
        }

        if (!operation.IsCompletedSuccessfully)
        {
            _ = operation.ContinueWith(
                static late => late.Exception, CancellationToken.None, TaskContinuationOptions.OnlyOnFaulted, TaskScheduler.Default);
        }
    }

    /// <summary>Waits for an operation that has no caller, and returns whether it succeeded.</summary>
    public static async Task<bool> SucceedsAsync(this Task operation)
    {
        await operation.WaitQuietlyAsync(BackgroundTimeout, default).ConfigureAwait(false);
        return operation.IsCompletedSuccessfully;
    }

    /// <summary>Returns whether Redis replied, even if with an error such as OOM or NOPERM.</summary>
    public static bool HasReply(this Task operation) =>
        operation.IsCompletedSuccessfully || operation.Exception?.GetBaseException() is RedisServerException;

    /// <summary>Returns whether an operation failed because of the app's code or configuration. Such errors are never hidden.</summary>
    public static bool HasAppError(this Task operation) => operation.Exception?.Flatten().InnerException switch
    {
        RedisServerException error => error.Message.StartsWith("WRONGTYPE", StringComparison.Ordinal),
        null or RedisException or RedisCommandException => false,
        TimeoutException or OperationCanceledException or IOException or SocketException => false,
        _ => true,
    };
}
