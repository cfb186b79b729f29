namespace RedisTopologies.Hosting.Control.Agents;

/// <summary>Describes what a topology without a primary is waiting for.</summary>
/// <param name="Nodes">The nodes that may have the latest writes.</param>
/// <param name="HasCurrentReplica">Whether a replica was connected until the primary exited, so it lacks at most the last writes.</param>
internal sealed record TopologyWait(IReadOnlyList<string> Nodes, bool HasCurrentReplica = false)
{
    public string Names => string.Join(", ", Nodes);

    /// <summary>Gets the next step. It's short, because the dashboard truncates long text.</summary>
    public string NextStep =>
        HasCurrentReplica ? $"Start {Nodes[0]}, or run Fail over" : $"Start {Nodes[0]}, or run Force failover and lose them";

    public string Describe(string topology) => HasCurrentReplica
        ? $"waiting for an operator, because the primary {Names} has exited. "
            + $"Start it, or run 'fail-over' on {topology} to promote a replica"
        : $"waiting for {Names}, which may have the only copy of the latest writes. "
            + $"Start it, or run 'force-fail-over' on {topology} to promote a replica and lose those writes";
}
