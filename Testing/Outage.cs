using System.Globalization;

namespace RedisTopologies.Testing;

/// <summary>The outcome of a caller's calls while something was broken.</summary>
/// <param name="Succeeded">The number of calls that succeeded.</param>
/// <param name="Failed">The number of calls that failed.</param>
/// <param name="LongestGap">The longest time from the end of a call that succeeded to the end of the next such one.</param>
/// <param name="Errors">The distinct messages of those that failed, at most twenty.</param>
public sealed record Outage(int Succeeded, int Failed, TimeSpan LongestGap, IReadOnlyCollection<string> Errors)
{
    private const int MaxErrors = 20;

    /// <summary>Servers close connections once more when they learn of a new master, a moment after it has taken over.</summary>
    private static readonly TimeSpan SettlingTime = TimeSpan.FromSeconds(1);

    /// <summary>A user's retries are slower, and a loop without a pause would take the processor from the servers.</summary>
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(10);

    /// <summary>Clients give up on a connection after some seconds, and try again after some more.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    /// <summary>Calls a program over and over while something breaks, and until it answers after that.</summary>
    /// <param name="fault">Breaks something and returns when that is over, such as <see cref="TestTopology.KillMasterAsync()"/>.</param>
    /// <param name="call">One request, such as an order. One that throws has failed, and so has one with a status of failure.</param>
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

    /// <summary>Does something over and over while something else breaks, and until it succeeds after that.</summary>
    /// <param name="fault">Breaks something and returns when that is over, such as <see cref="TestTopology.KillMasterAsync()"/>.</param>
    /// <param name="call">
    /// The call. It has failed when it throws. Nothing is broken or counted before it has succeeded once, since a program that has just
    /// started makes its connections then.
    /// </param>
    /// <exception cref="TimeoutException">The calls do not succeed any more; the message has their errors.</exception>
    public static Task<Outage> MeasureAsync(Func<Task> fault, Func<Task> call) => MeasureAsync(fault, call, Patience);

    /// <summary>The same with the caller's timeout.</summary>
    internal static async Task<Outage> MeasureAsync(Func<Task> fault, Func<Task> call, TimeSpan patience)
    {
        ArgumentNullException.ThrowIfNull(fault);
        ArgumentNullException.ThrowIfNull(call);
        await SucceedOnceAsync(call, patience).ConfigureAwait(false);

        var (succeeded, failed, longest) = (0, 0, TimeSpan.Zero);
        var errors = new HashSet<string>(StringComparer.Ordinal);
        var last = TimeProvider.System.GetTimestamp();
        var settled = SettleAsync(fault);
        for (var isOver = false; !isOver && !settled.IsFaulted;)
        {
            // A call that began before the end may owe its success to the time before the fault.
            var isLast = settled.IsCompleted;
            try
            {
                await call().WaitAsync(patience).ConfigureAwait(false);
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

                if (isLast && TimeProvider.System.GetElapsedTime(last) > patience)
                {
                    throw new TimeoutException(
                        $"No call has succeeded for {patience.TotalSeconds} s, although the fault is over: {string.Join("; ", errors)}",
                        failure);
                }

                await Task.Delay(RetryInterval).ConfigureAwait(false);
            }
        }

        await settled.ConfigureAwait(false);
        return new Outage(succeeded, failed, longest, errors);
    }

    /// <summary>Such as <c>1204 calls succeeded and 3 failed, 1.38 s without a success: ...</c></summary>
    public override string ToString() => string.Create(
        CultureInfo.InvariantCulture,
        $"{Succeeded} calls succeeded and {Failed} failed, {LongestGap.TotalSeconds:0.00} s without a success: "
        + $"{string.Join("; ", Errors.DefaultIfEmpty("no error"))}");

    private static async Task SucceedOnceAsync(Func<Task> call, TimeSpan patience)
    {
        for (var start = TimeProvider.System.GetTimestamp(); ; await Task.Delay(RetryInterval).ConfigureAwait(false))
        {
            try
            {
                await call().WaitAsync(patience).ConfigureAwait(false);
                return;
            }
            catch (Exception failure)
            {
                if (TimeProvider.System.GetElapsedTime(start) > patience)
                {
                    throw new TimeoutException(
                        $"No call has succeeded for {patience.TotalSeconds} s, although nothing is broken yet: {failure.Message}", failure);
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
