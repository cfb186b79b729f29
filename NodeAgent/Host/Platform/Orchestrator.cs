using NodeAgent.Core.Nodes;
using NodeAgent.Core.Settings;
using NodeAgent.Host.Common;

namespace NodeAgent.Host.Platform;

/// <summary>Exchanges the shape, the primary and the progress of a stop with the platform.</summary>
/// <remarks>On Kubernetes, the sidecar writes the shape. In Docker Compose, the first server writes it to a shared volume.</remarks>
internal sealed class Orchestrator
{
    /// <summary>The time to wait for the sidecar. It doesn't respond if only the node's container is being restarted.</summary>
    private static readonly TimeSpan SidecarTimeout = TimeSpan.FromSeconds(10);

    /// <summary>The time for a removal in Docker Compose, which kills a container after a short grace period.</summary>
    private static readonly TimeSpan ComposeRemovalTime = TimeSpan.FromSeconds(15);

    /// <summary>The time for a removal on Kubernetes. It's longer than any pod's grace period, which is the real limit.</summary>
    private static readonly TimeSpan PodRemovalTime = TimeSpan.FromDays(30);

    private static readonly TimeSpan HeartbeatInterval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    private readonly TopologyShape? _fixedShape;
    private readonly PodFiles? _pod;
    private readonly string _shapeFile;
    private readonly EventLoop _writer;
    private readonly Lock _gate = new();
    private Task? _confirmation;
    private volatile string? _primary;
    private volatile bool _isPrimaryQueued;
    private bool _hasExited;

    /// <summary>Removes the files of the node's previous run, and shares the shape if this node declares it.</summary>
    /// <exception cref="StartException">The declared shape is invalid, or can't be shared.</exception>
    public Orchestrator(TopologyShape? fixedShape, Func<string, string?> environment, EventLoop writer)
    {
        _fixedShape = fixedShape;
        _writer = writer;
        _pod = environment("AGENT_DIRECTORY") is { Length: > 0 } directory ? new(directory) : null;
        _shapeFile = _pod?.Shape ?? "/var/tmp/shape";
        if (_pod is not null)
        {
            File.Delete(_pod.Heartbeat);
            File.Delete(_pod.Primary);
        }

        if (fixedShape is null && environment("NODE_SHAPE") is { Length: > 0 } text)
        {
            var shape = TopologyShape.Parse(text)
                ?? throw new StartException("NODE_SHAPE must be three numbers. Publish the topology again.");
            if (shape != ReadShape() && !SmallFile.TryWriteLine(_shapeFile, shape.ToString()))
            {
                throw new StartException($"failed to write {_shapeFile}. Check the free space and the permissions of its volume.");
            }
        }
    }

    public TopologyShape? ReadShape() => _fixedShape ?? TopologyShape.Parse(SmallFile.TryRead(_shapeFile));

    /// <summary>Returns the time that a node outside the shape can keep running. Only the first call waits.</summary>
    public async Task<TimeSpan> ConfirmStopAsync()
    {
        if (_pod is null)
        {
            return _fixedShape is null ? ComposeRemovalTime : TimeSpan.Zero;
        }

        await (_confirmation ??= WaitForSidecarAsync(_pod));
        return _fixedShape is not null || File.Exists(_pod.Stopped) ? TimeSpan.Zero : PodRemovalTime;
    }

    public void ReportPrimary(string? node)
    {
        if (node != _primary)
        {
            _primary = node;
            RefreshPrimary();
        }
    }

    /// <summary>Writes the primary again, which shows the sidecar that the agent still runs.</summary>
    public void RefreshPrimary()
    {
        if (_pod is not null && !_isPrimaryQueued)
        {
            _isPrimaryQueued = true;
            _writer.Post(() =>
            {
                _isPrimaryQueued = false;
                Write(_pod.Primary, _primary ?? "");
            });
        }
    }

    /// <summary>Lets the sidecar exit. Any thread can call this method.</summary>
    public void ReportExit()
    {
        if (_pod is not null)
        {
            Write(_pod.Primary, "");
            Write(_pod.Heartbeat, "0", isLast: true);
        }
    }

    private async Task WaitForSidecarAsync(PodFiles pod)
    {
        EventLoop.Detach(SendHeartbeatsAsync(pod));
        var deadline = new Deadline(SidecarTimeout);
        while (_fixedShape is null && !File.Exists(pod.Terminating) && !deadline.HasPassed)
        {
            await Task.Delay(PollInterval);
        }
    }

    /// <summary>Keeps the sidecar running while the node stops.</summary>
    private async Task SendHeartbeatsAsync(PodFiles pod)
    {
        while (await _writer.CallAsync(() => Write(pod.Heartbeat, $"{TimeProvider.System.GetUtcNow().ToUnixTimeSeconds()}")))
        {
            await Task.Delay(HeartbeatInterval);
        }
    }

    /// <summary>Writes a file unless the node has reported its exit, and returns whether it's still running.</summary>
    private bool Write(string path, string line, bool isLast = false)
    {
        lock (_gate)
        {
            _ = !_hasExited && SmallFile.TryWriteLine(path, line);
            _hasExited |= isLast;
            return !_hasExited;
        }
    }
}
