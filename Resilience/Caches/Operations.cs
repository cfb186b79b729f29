using System.Net.Sockets;
using StackExchange.Redis;

namespace RedisTopologies.Resilience.Caches;

/// <summary>Classifies the outcomes of cache operations.</summary>
internal static class Operations
{
    /// <summary>How long background work waits for an operation that the client never completes.</summary>
    private static readonly TimeSpan BackgroundTimeout = TimeSpan.FromMinutes(2);

    /// <summary>Waits for an operation that has no caller, and returns whether it succeeded.</summary>
    public static async Task<bool> SucceedsAsync(this Task operation)
    {
        await operation.WaitAsync(BackgroundTimeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return operation.IsCompletedSuccessfully;
    }

    public static bool HasAppError(this Task operation) => operation.Exception?.IsAppError() is true;

    /// <summary>Returns whether the app's code or configuration caused an error. Such errors are never hidden.</summary>
    public static bool IsAppError(this Exception exception) => exception switch
    {
        AggregateException { InnerException: { } inner } => inner.IsAppError(),
        RedisServerException error => error.Message.StartsWith("WRONGTYPE", StringComparison.Ordinal),
        RedisException or RedisCommandException => false,
        TimeoutException or OperationCanceledException or IOException or SocketException => false,

        // StackExchange.Redis throws this exception for queued commands when it disposes of a server's connection, such as after a Sentinel
        // failover.
        ObjectDisposedException { ObjectName: "Connection is being disposed" } => false,
        _ => true,
    };
}
