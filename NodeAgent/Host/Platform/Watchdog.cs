namespace NodeAgent.Host.Platform;

/// <summary>Detects that the core has stopped running. It counts its own ticks, so a pause of the whole container doesn't count.</summary>
internal sealed class Watchdog
{
    /// <summary>The number of one-second ticks without a report after which the core is considered stuck.</summary>
    public const int MaxTicks = 30;

    private int _ticks;

    public void Start(Action onStuck) => new Thread(() =>
    {
        while (Interlocked.Increment(ref _ticks) <= MaxTicks)
        {
#pragma warning disable RS0030 // The watchdog can't depend on timers or the thread pool, which may be what is stuck.
            Thread.Sleep(TimeSpan.FromSeconds(1));
#pragma warning restore RS0030
        }

        onStuck();
    })
    { Name = "Watchdog", IsBackground = true }.Start();

    public void Reset() => Volatile.Write(ref _ticks, 0);
}
