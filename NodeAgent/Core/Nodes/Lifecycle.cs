using NodeAgent.Core.Settings;

namespace NodeAgent.Core.Nodes;

/// <summary>Decides when the server starts, restarts and stops.</summary>
internal sealed class Lifecycle(Node node, Membership membership, Passwords passwords, ServerRunner server, Func<Node, Role> createRole)
{
    /// <summary>The number of restarts within <see cref="RestartWindow"/> after which the platform's own backoff takes over.</summary>
    private const int MaxRestarts = 5;

    /// <summary>The divisor of the memory limit that gives <c>maxmemory</c>. A fork can double the memory that the data uses.</summary>
    private const int MemoryDivisor = 2;

    /// <summary>The part of the memory limit that is reserved for the agent and a health check, unless that's more than half.</summary>
    private const long AgentMemory = 64 << 20;

    private static readonly TimeSpan RestartWindow = TimeSpan.FromMinutes(1);

    private readonly Queue<TimeSpan> _restarts = new();
    private bool _isStopRequested;

    /// <summary>Runs the server until the node stops or can't continue, and returns the exit code.</summary>
    public async Task<int> RunAsync()
    {
        try
        {
            while (await PrepareAsync() is var (role, settings))
            {
                var (code, canRestart) = await server.RunAsync(role, settings);
                if (node.IsStopping || !(node.IsRemoved || await ShouldRestartAsync(code, canRestart)))
                {
                    return code;
                }
            }

            return 0;
        }
        catch (StartException exception)
        {
            node.Host.Log($"cannot start: {exception.Message}");
            return 1;
        }
    }

    /// <summary>Stops the node. A node outside the shape first keeps serving until the topology no longer depends on it.</summary>
    public async Task StopAsync()
    {
        if (_isStopRequested)
        {
            return;
        }

        _isStopRequested = true;
        var start = node.Now;
        while (node.Settings.Shape is null && !node.IsRemoved && !node.HasEnded)
        {
            // The time becomes zero if the whole topology is stopped in the meantime.
            var allowed = await node.Host.ConfirmStopAsync();
            membership.Refresh();
            if (node.IsMember || !membership.CanStart || node.Now - start >= allowed)
            {
                break;
            }

            await node.Changed.WaitAsync(Node.IdleInterval);
        }

        node.IsStopping = true;
        node.Changed.Raise();
    }

    /// <summary>Returns the role and the settings for the next run of the server, or null if the node stops first.</summary>
    private async Task<(Role Role, IReadOnlyList<string> Settings)?> PrepareAsync()
    {
        await membership.WaitAsync();
        if (node.IsStopping)
        {
            return null;
        }

        if (node.IsRemoved)
        {
            server.Role = null;
            await membership.SetDataAsideAsync();
        }

        await passwords.PrepareAsync();
        var role = createRole(node);
        var settings = await role.PrepareAsync();
        return node.IsStopping ? null : (role, [.. passwords.CreateSettings(role.DefaultUserRules), .. GetMemorySettings(), .. settings]);
    }

    private string[] GetMemorySettings() =>
        node.Host.MemoryLimit is { } limit && node.Settings is { IsRaftNode: false, Kind: not (NodeKind.Sentinel or NodeKind.Raft) }
            && node.ServerSettings.Get("maxmemory", "include") is null
            ? [$"maxmemory {Math.Max(limit - AgentMemory, limit / 2) / MemoryDivisor}"]
            : [];

    private async Task<bool> ShouldRestartAsync(int code, bool canRestart)
    {
        while (_restarts.TryPeek(out var time) && node.Now - time > RestartWindow)
        {
            _restarts.Dequeue();
        }

        if (canRestart && _restarts.Count < MaxRestarts)
        {
            _restarts.Enqueue(node.Now);
            node.Host.Log($"restarting the server, which exited with code {code}");
            return true;
        }

        if (_isStopRequested)
        {
            // Kubernetes doesn't restart the containers of a terminating pod, and the topology may still need this node's data.
            node.Host.Log($"the server exited with code {code}, and restarts unless the node can stop now");
            await node.DelayAsync(Node.IdleInterval);
            return true;
        }

        node.Host.Log(canRestart
            ? $"the server exited with code {code} after {MaxRestarts} restarts in a row; see its log above"
            : $"the server exited with code {code} before it finished starting; see its log above");
        return false;
    }
}
