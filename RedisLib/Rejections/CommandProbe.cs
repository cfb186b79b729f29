namespace RedisLib.Rejections;

/// <summary>A command without side effects that the health check sends to test whether Redis accepts it.</summary>
internal sealed class CommandProbe(ObservedConnection connection, RedisCommand command)
{
    /// <summary>The probe timeout. It is well below the health check timeout because a probe would otherwise wait out a failover.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Sends the command and ignores any error. The connection records rejections, and the health check detects outages separately.
    /// </summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        deadline.CancelAfter(Timeout);
        Task call = connection.QueryAsync(command, deadline.Token).AsTask();
        await call.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }
}
