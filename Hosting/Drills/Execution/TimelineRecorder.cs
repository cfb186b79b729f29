using RedisTopologies.Hosting.Drills.Apps;
using RedisTopologies.Hosting.Drills.Recording;
using RedisTopologies.Hosting.Drills.Servers;
using RedisTopologies.Hosting.Drills.Timeline;

namespace RedisTopologies.Hosting.Drills.Execution;

/// <summary>Appends samples to the timeline while the drill waits. It has no thread of its own, so nothing needs a lock.</summary>
internal sealed class TimelineRecorder(IReadOnlyList<DrilledApp> apps, ClientRecorder clients, DrillServers servers, DrillClock clock)
{
    /// <summary>The maximum number of samples and counts in a timeline, which keeps it below about 50 MB.</summary>
    private const int MaxEntries = 3_000_000;

    /// <summary>The size of a sample or a request, as a number of counts.</summary>
    private const int RecordSize = 8;

    private long _entries;

    /// <summary>Gets the time of the latest sample.</summary>
    public double Now { get; private set; }

    /// <summary>Takes samples until a condition is true. The condition is evaluated after each sample.</summary>
    /// <exception cref="InvalidOperationException">A server has exited, or the timeline is full.</exception>
    public async Task RecordUntilAsync(Func<bool> condition, CancellationToken cancellationToken)
    {
        do
        {
            await WaitAsync(cancellationToken).ConfigureAwait(false);
            Sample();
            servers.ThrowIfStopped();
            if (_entries > MaxEntries)
            {
                throw new InvalidOperationException(
                    "The timeline is full. Select fewer scenarios, or shorten the baseline and the timeout.");
            }
        }
        while (!condition());
    }

    /// <summary>Takes samples until a task completes, and calls an optional callback after each one.</summary>
    public async Task RecordDuringAsync(Task task, Action? onSample = null)
    {
        while (await Task.WhenAny(task, WaitAsync(CancellationToken.None)).ConfigureAwait(false) != task)
        {
            Sample();
            onSample?.Invoke();
        }

        await task.ConfigureAwait(false);
    }

    /// <summary>Waits for the next multiple of the interval, so that the time spent on a sample doesn't add up.</summary>
    private Task WaitAsync(CancellationToken cancellationToken)
    {
        var due = (Math.Round(Now / AppSample.Interval) + 1) * AppSample.Interval;
        return Task.Delay(TimeSpan.FromSeconds(Math.Max(due - clock.Now, 0)), clock.Time, cancellationToken);
    }

    private void Sample()
    {
        Now = clock.Now;
        foreach (var app in apps)
        {
            var sample = clients.AddTo(app.TakeSample(Now, clock), app.Traffic, app.Timeline.Signals);
            app.Timeline.Samples.Add(sample);
            _entries += sample.Counts.Count + sample.Queues.Count + (RecordSize * (1 + app.Requests.Count));
        }
    }
}
