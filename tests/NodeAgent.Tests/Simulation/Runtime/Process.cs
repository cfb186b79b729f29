namespace NodeAgent.Tests.Simulation.Runtime;

/// <summary>Represents an agent's or a server's process, which can be paused or end between any two of its events.</summary>
internal sealed class Process(Scheduler scheduler, string name) : SynchronizationContext
{
    private readonly Queue<Action> _deferred = [];
    private bool _isResuming;

    public string Name => name;

    public bool IsAlive { get; private set; } = true;

    public bool IsPaused { get; private set; }

    public bool IsResponsive => IsAlive && !IsPaused;

    public void After(long delay, Action action) => scheduler.After(delay, action, this);

    /// <summary>Runs an action repeatedly. As in a real event loop, the intervals that pass during a pause cause a single call.</summary>
    public void Every(int interval, Action action)
    {
        Action? tick = null;
        tick = () =>
        {
            action();
            After(interval, tick!);
        };
        After(scheduler.Between(1, interval), tick);
    }

    public override void Post(SendOrPostCallback d, object? state) => After(0, () => d(state));

    /// <summary>Runs an action now, or when the process resumes.</summary>
    public void Run(Action action)
    {
        if (IsAlive && (IsPaused || _isResuming))
        {
            _deferred.Enqueue(action);
        }
        else if (IsAlive)
        {
            SetSynchronizationContext(this);
            action();
        }
    }

    public void Pause() => IsPaused = true;

    public void Resume()
    {
        (IsPaused, _isResuming) = (false, true);
        scheduler.After(0, () =>
        {
            while (IsResponsive && _deferred.TryDequeue(out var action))
            {
                SetSynchronizationContext(this);
                action();
            }

            _isResuming = false;
        });
    }

    public void End() => IsAlive = false;
}
