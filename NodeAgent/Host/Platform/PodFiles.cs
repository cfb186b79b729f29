namespace NodeAgent.Host.Platform;

/// <summary>Defines the files in <c>AGENT_DIRECTORY</c>, through which a node and its Kubernetes sidecar communicate.</summary>
internal sealed class PodFiles(string directory)
{
    /// <summary>Gets the file in which the sidecar writes the number of servers, sentinels and replicas per shard.</summary>
    public string Shape { get; } = Path.Combine(directory, "shape");

    /// <summary>Gets the file that exists if the StatefulSet was deleted or scaled to zero, so that no data must be moved.</summary>
    public string Stopped { get; } = Path.Combine(directory, "stopped");

    /// <summary>Gets the file that exists if the pod is terminating, and the two files above were updated after that began.</summary>
    public string Terminating { get; } = Path.Combine(directory, "terminating");

    /// <summary>Gets the file in which the node writes the pod that the primary Service should select.</summary>
    public string Primary { get; } = Path.Combine(directory, "primary");

    /// <summary>Gets the file in which the node writes the Unix time while it's stopping, and 0 when it exits.</summary>
    public string Heartbeat { get; } = Path.Combine(directory, "heartbeat");
}
