namespace NodeAgent.Core.Nodes;

/// <summary>Reports whether the node is alive and ready.</summary>
internal sealed class Health(Node node, ServerRunner server)
{
    /// <summary>The time without a reply after which the server or its role's loop is stuck. It allows for one missed poll.</summary>
    private static readonly TimeSpan MaxSilence = TimeSpan.FromSeconds(4);

    /// <summary>Gets the reason why the node isn't ready, or null if it is.</summary>
    public string? Problem =>
        node.IsStopping ? "the node is stopping"
        : node.IsRemoved ? "the node was removed from the topology"
        : !server.IsServing ? (node.IsMember ? "the server isn't running" : "the node is waiting to be added to the topology")
        : IsSilent ? $"the server hasn't replied for more than {MaxSilence.TotalSeconds} seconds"
        : server.Role?.Problem ?? (node.HasLoaded ? null : "the server is starting");

    private bool IsSilent => node.Silence > MaxSilence && node.Now - server.StartedAt > MaxSilence;

    public async Task RunAsync()
    {
        while (!node.HasEnded)
        {
            node.Host.ReportHealth(isAlive: !(node.IsActive && server.IsServing && IsSilent), Problem);
            await node.Changed.WaitAsync(Node.IdleInterval);
        }
    }
}
