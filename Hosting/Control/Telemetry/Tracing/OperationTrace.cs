namespace RedisTopologies.Hosting.Control.Telemetry.Tracing;

/// <summary>Traces an operation that consists of consecutive steps, such as a resize. The trace is complete when it's disposed.</summary>
internal sealed class OperationTrace(TopologyTrace trace, string name, TimeProvider time) : IDisposable
{
    private readonly DateTimeOffset _start = time.GetUtcNow();
    private (string Name, DateTimeOffset Start)? _step;
    private volatile bool _isComplete;

    public TopologyTrace Trace => trace;

    public bool IsComplete => _isComplete;

    /// <summary>Gets or sets the description of the failure. Don't use an exception's message, which can contain a key.</summary>
    public string? Error { get; set; }

    /// <summary>Ends the current step, and begins the next one.</summary>
    public void BeginStep(string step)
    {
        EndStep();
        _step = (step, time.GetUtcNow());
    }

    public void Dispose()
    {
        if (!_isComplete)
        {
            _isComplete = true;
            EndStep();
            trace.Complete(new(name, _start, time.GetUtcNow()) { Error = Error });
        }
    }

    private void EndStep()
    {
        if (_step is var (step, start))
        {
            trace.AddChild(new(step, start, time.GetUtcNow()));
        }
    }
}
