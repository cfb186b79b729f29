namespace RedisLib.Rejections;

/// <summary>A command without side effects that the health check sends to find out whether Redis accepts it.</summary>
internal sealed class CommandProbe(ObservedConnection connection, RedisCommand command)
{
    /// <summary>The longest wait, well within the health check's timeout. During a failover, the probe would wait for a master.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);

    /// <summary>Sends the command. The connection records a rejection, and the health check detects an outage by itself.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        deadline.CancelAfter(Timeout);
        Task call = connection.QueryAsync(command, deadline.Token).AsTask();
        await call.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }
}
