using TestServers;

namespace Chaos;

/// <summary>Measures the length of a fault in client operations, so that a fault meets traffic even on a slow machine.</summary>
internal sealed class Traffic(IReadOnlyList<ChaosClient> clients, CancellationToken stopToken)
{
    private static readonly TimeSpan Deadline = TimeSpan.FromMinutes(1);

    private int Attempts => clients.Sum(client => client.Attempts);

    private int Timeouts => clients.Sum(client => client.Timeouts);

    /// <summary>
    /// Waits until the clients have attempted the specified number of operations, or have been stopped. A client timeout also ends the
    /// wait, because a fault can block all clients.
    /// </summary>
    /// <exception cref="TimeoutException">The clients didn't make enough progress in time.</exception>
    public Task WaitForOperationsAsync(int count)
    {
        var target = Attempts + count;
        var timeouts = Timeouts;
        return Eventually.Is(() => Attempts >= target || Timeouts > timeouts || stopToken.IsCancellationRequested, Deadline);
    }
}
