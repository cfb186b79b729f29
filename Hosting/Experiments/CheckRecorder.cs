namespace RedisTopologies.Hosting.Experiments;

/// <summary>Records the writes and events of a running check. All members are thread-safe.</summary>
internal sealed class CheckRecorder(string topology, Fault fault, WriteCheckOptions options, TimeProvider time)
{
    /// <summary>The maximum number of events. Only a topology whose roles keep changing reaches it.</summary>
    private const int MaxEvents = 200;

    /// <summary>The maximum length of a recorded error message, which bounds the memory of each write.</summary>
    private const int MaxErrorLength = 200;

    private readonly Lock _gate = new();
    private readonly long _start = time.GetTimestamp();
    private readonly List<CheckedWrite> _writes = [];
    private readonly List<TimelineEvent> _events = [];
    private string? _target;
    private TimeSpan? _injectionStart;
    private TimeSpan? _faultStart;
    private TimeSpan? _faultEnd;
    private TimeSpan? _stopped;

    public TimeSpan Now => time.GetElapsedTime(_start);

    /// <summary>Records the start of a write, and returns its index.</summary>
    public int Begin(int id)
    {
        lock (_gate)
        {
            _writes.Add(new CheckedWrite(id, Now));
            return _writes.Count - 1;
        }
    }

    /// <summary>Records the result of a write.</summary>
    public void Finish(int index, WriteOutcome outcome, string? error)
    {
        lock (_gate)
        {
            _writes[index] = _writes[index] with
            {
                End = Now,
                Outcome = outcome,
                Error = error?.Length > MaxErrorLength ? error[..MaxErrorLength] : error,
            };
        }
    }

    /// <summary>Returns the number of acknowledged writes that started at or after a point in time.</summary>
    public int CountAcknowledged(TimeSpan since)
    {
        lock (_gate)
        {
            return _writes.Count(write => write.IsAcknowledged && write.Start >= since);
        }
    }

    public void Add(string description)
    {
        lock (_gate)
        {
            if (_events.Count < MaxEvents)
            {
                _events.Add(new TimelineEvent(Now, description));
            }
        }
    }

    /// <summary>Records that the fault is about to be injected, which can take a while.</summary>
    public void StartInjection(string target)
    {
        lock (_gate)
        {
            (_target, _injectionStart) = (target, Now);
        }
    }

    /// <summary>Records that the fault is in effect. Later calls have no effect.</summary>
    public void StartFault()
    {
        lock (_gate)
        {
            // A kill is confirmed only when the orchestrator has noticed it. The first write that it affected is closer to the real time.
            var affected = fault.Definition is { StopsNode: true, Network: null }
                ? _writes.Find(write => write.Start >= _injectionStart && !write.IsAcknowledged)
                : null;
            _faultStart ??= affected?.Start ?? Now;
        }
    }

    public void EndFault()
    {
        lock (_gate)
        {
            _faultEnd = Now;
        }
    }

    public void StopWriting()
    {
        lock (_gate)
        {
            _stopped = Now;
        }
    }

    /// <summary>Returns the current state. Results that arrive later don't change it.</summary>
    /// <param name="includeUnfinished">Whether to include the write in progress, which is needed to compare writes with data.</param>
    public WriteReport GetSnapshot(bool includeUnfinished = false)
    {
        lock (_gate)
        {
            // While writing, omit the write in progress unless it has timed out, so that it doesn't briefly appear as unknown.
            var now = Now;
            var overdue = now - options.WriteTimeout;
            return new WriteReport(topology, _target is null ? fault.ToString() : fault.Definition.Describe(_target))
            {
                Writes = [.. _writes.Where(write => includeUnfinished || write.End is not null || write.Start < overdue)],
                Steps = [.. _events],
                Target = _target,
                InjectionStart = _injectionStart,
                FaultStart = _faultStart,
                FaultEnd = _faultEnd,
                Elapsed = _stopped ?? now,
                TimelineDirectory = options.TimelineDirectory,
            };
        }
    }
}
