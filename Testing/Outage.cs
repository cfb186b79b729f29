using System.Globalization;

namespace RedisTopologies.Testing;

/// <summary>Describes the results of calling a service repeatedly during an injected fault.</summary>
/// <param name="Succeeded">The number of calls that succeeded.</param>
/// <param name="Failed">The number of calls that failed.</param>
/// <param name="LongestGap">The longest interval between the completion of two consecutive successful calls.</param>
/// <param name="Errors">Up to 20 distinct error messages from the failed calls.</param>
public sealed record Outage(int Succeeded, int Failed, TimeSpan LongestGap, IReadOnlyCollection<string> Errors)
{
    private const int MaxErrors = 20;

    /// <summary>
    /// The time to keep measuring after the fault completes. Servers close connections again when they learn of the new primary, shortly
    /// after the failover.
    /// </summary>
    private static readonly TimeSpan SettlingTime = TimeSpan.FromSeconds(1);

    /// <summary>
    /// The delay after a failed call. It is shorter than a typical retry delay, but keeps the loop from starving the servers of CPU time.
    /// </summary>
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(10);

    /// <summary>
    /// The default time to wait for a successful call. Clients can take several seconds to detect a broken connection and several more to
    /// reconnect.
    /// </summary>
    private static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(30);

    /// <summary>
    /// Measures an outage by sending HTTP requests repeatedly during a fault, until a request succeeds after the fault has completed.
    /// </summary>
    /// <param name="fault">
    /// A delegate that injects the fault and completes when it is over, such as <see cref="TestTopology.KillPrimaryAsync()"/>.
    /// </param>
    /// <param name="call">
    /// A delegate that sends one request. The call counts as failed if it throws or returns an unsuccessful status code.
    /// </param>
    /// <inheritdoc cref="MeasureAsync(Func{Task}, Func{Task})" path="/exception"/>
    public static Task<Outage> MeasureAsync(Func<Task> fault, Func<Task<HttpResponseMessage>> call)
    {
        ArgumentNullException.ThrowIfNull(call);
        return MeasureAsync(fault, async Task () =>
        {
            using var response = await call().ConfigureAwait(false);
            response.EnsureSuccessStatusCode();
        });
    }

    /// <summary>
    /// Measures an outage by invoking an operation repeatedly during a fault, until it succeeds after the fault has completed.
    /// </summary>
    /// <param name="fault">
    /// A delegate that injects the fault and completes when it is over, such as <see cref="TestTopology.KillPrimaryAsync()"/>.
    /// </param>
    /// <param name="call">
    /// The operation to invoke. It counts as failed if it throws. It must succeed once before the fault is injected and measurement begins,
    /// so that initial connection time is excluded.
    /// </param>
    /// <exception cref="TimeoutException">No call succeeded for 30 seconds. The message includes the errors.</exception>
    public static Task<Outage> MeasureAsync(Func<Task> fault, Func<Task> call) => MeasureAsync(fault, call, DefaultTimeout);

    /// <summary>Measures an outage, using the specified timeout instead of the default.</summary>
    internal static async Task<Outage> MeasureAsync(Func<Task> fault, Func<Task> call, TimeSpan timeout)
    {
        ArgumentNullException.ThrowIfNull(fault);
        ArgumentNullException.ThrowIfNull(call);
        await SucceedOnceAsync(call, timeout).ConfigureAwait(false);

        var (succeeded, failed, longest) = (0, 0, TimeSpan.Zero);
        var errors = new HashSet<string>(StringComparer.Ordinal);
        var last = TimeProvider.System.GetTimestamp();
        var settled = SettleAsync(fault);
        for (var isOver = false; !isOver && !settled.IsFaulted;)
        {
            // Stop only on a call that started after the fault completed. An earlier call may have succeeded before the fault took effect.
            var isLast = settled.IsCompleted;
            try
            {
                await call().WaitAsync(timeout).ConfigureAwait(false);
                succeeded++;
                isOver = isLast;
                var gap = TimeProvider.System.GetElapsedTime(last);
                longest = gap > longest ? gap : longest;
                last = TimeProvider.System.GetTimestamp();
            }
            catch (Exception failure)
            {
                failed++;
                if (errors.Count < MaxErrors)
                {
                    errors.Add(failure.Message);
                }

                if (isLast && TimeProvider.System.GetElapsedTime(last) > timeout)
                {
                    throw new TimeoutException(
                        $"No call has succeeded for {timeout.TotalSeconds} s, although the fault is over: {string.Join("; ", errors)}",
                        failure);
                }

                await Task.Delay(RetryInterval).ConfigureAwait(false);
            }
        }

        await settled.ConfigureAwait(false);
        return new Outage(succeeded, failed, longest, errors);
    }

    /// <summary>
    /// Returns a summary of the outage, including the call counts, the longest gap between successful calls, and the errors.
    /// </summary>
    public override string ToString() => string.Create(
        CultureInfo.InvariantCulture,
        $"{Succeeded} calls succeeded and {Failed} failed, {LongestGap.TotalSeconds:0.00} s without a success: "
        + $"{string.Join("; ", Errors.DefaultIfEmpty("no error"))}");

    private static async Task SucceedOnceAsync(Func<Task> call, TimeSpan timeout)
    {
        for (var start = TimeProvider.System.GetTimestamp(); ; await Task.Delay(RetryInterval).ConfigureAwait(false))
        {
            try
            {
                await call().WaitAsync(timeout).ConfigureAwait(false);
                return;
            }
            catch (Exception failure)
            {
                if (TimeProvider.System.GetElapsedTime(start) > timeout)
                {
                    throw new TimeoutException(
                        $"No call has succeeded for {timeout.TotalSeconds} s, before any fault was injected: {failure.Message}", failure);
                }
            }
        }
    }

    private static async Task SettleAsync(Func<Task> fault)
    {
        await Task.Yield();
        await fault().ConfigureAwait(false);
        await Task.Delay(SettlingTime).ConfigureAwait(false);
    }
}
