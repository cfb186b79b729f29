namespace NodeAgent.Core.Nodes;

/// <summary>Runs the server once, together with its role.</summary>
internal sealed class ServerRunner(Node node, Membership membership, BackgroundTasks tasks)
{
    /// <summary>The time for a role to finish after its node has become inactive. It includes a margin for the last requests.</summary>
    public static readonly TimeSpan RoleTimeout = Node.HandoverTimeout + TimeSpan.FromSeconds(3);

    /// <summary>The interval between requests to shut down. Redis rejects them while it writes its first AOF.</summary>
    private static readonly TimeSpan ShutdownInterval = TimeSpan.FromSeconds(5);

    /// <summary>The time after which the server is killed, because a pod's grace period is too long to wait for.</summary>
    private static readonly TimeSpan ShutdownTimeout = TimeSpan.FromSeconds(45);

    /// <summary>Gets or sets the latest role that has been prepared, or null if there is none for the data on the volume.</summary>
    public Role? Role { get; set; }

    public TimeSpan StartedAt { get; private set; }

    /// <summary>Gets a value indicating whether the server is running, and hasn't been asked to shut down.</summary>
    public bool IsServing => node.IsServerRunning && !IsShuttingDown;

    private bool IsShuttingDown { get; set; }

    /// <summary>Runs the server until it has exited. Returns its exit code, and whether starting it again can help.</summary>
    public async Task<(int Code, bool CanRestart)> RunAsync(Role role, IReadOnlyList<string> settings)
    {
        (Role, StartedAt, IsShuttingDown) = (role, node.Now, false);
        (node.IsServerRunning, node.HasLoaded) = (true, false);
        var server = RunServerAsync(settings);
        var maintenance = role.RunAsync();
        tasks.Add(server);
        tasks.Add(maintenance);
        node.Changed.Raise();
        while (node.IsActive && !maintenance.IsCompleted)
        {
            await Task.WhenAny(node.Changed.Next, maintenance);
        }

        await membership.SaveRemovalAsync();
        await node.Changed.WaitAsync(maintenance, RoleTimeout);
        await ShutDownAsync(server);
        var exit = await server;
        await node.Changed.WaitAsync(maintenance, RoleTimeout);
        if (!maintenance.IsCompleted)
        {
            throw new TimeoutException($"The node's role didn't finish within {RoleTimeout.TotalSeconds} seconds of the server's exit.");
        }

        await maintenance;
        await membership.SaveRemovalAsync();
        return (exit.Code, await role.ExitedAsync(exit) || node.HasLoaded);
    }

    private async Task<ServerExit> RunServerAsync(IReadOnlyList<string> settings)
    {
        var exit = await node.Host.RunServerAsync(settings);
        node.IsServerRunning = false;
        node.Changed.Raise();
        return exit;
    }

    private async Task ShutDownAsync(Task server)
    {
        IsShuttingDown = true;
        var deadline = node.Now + ShutdownTimeout;
        while (node.IsServerRunning && node.Now < deadline)
        {
            node.Host.StopServer(kill: false);
            await node.Changed.WaitAsync(server, ShutdownInterval);
        }

        if (node.IsServerRunning)
        {
            node.Host.Log($"killing the server, because it didn't shut down within {ShutdownTimeout.TotalSeconds} seconds");
            node.Host.StopServer(kill: true);
        }
    }
}
