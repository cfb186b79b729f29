using RedisTopologies.Hosting.Model;

namespace RedisTopologies.Hosting.Dashboard.Commands;

/// <summary>Holds the name and display text of a topology's failover command.</summary>
/// <param name="Name">The command name on the topology, such as <c>fail-over</c>. The command on a node appends <c>-to-this</c>.</param>
/// <param name="DisplayName">The display name, such as <c>Fail over</c>. The command on a node appends <c>to this node</c>.</param>
/// <param name="Completion">The phrase that completes "waits until every node" in the command description.</param>
/// <param name="DataLossNote">A sentence that describes whether acknowledged writes can be lost.</param>
/// <param name="RequiresMaster">
/// Whether the command is enabled only while the topology is serving requests. If false, the command can also recover a topology that has
/// no master.
/// </param>
internal sealed record FailoverCommand(string Name, string DisplayName, string Completion, string DataLossNote, bool RequiresMaster = true)
{
    public static FailoverCommand Default { get; } = new(
        "fail-over",
        "Fail over",
        "has its new role",
        "No writes are lost if the primary is responding. If it is down, any writes that it hadn't replicated are lost.");

    public string NodeCommandName => $"{Name}-to-this";

    public string NodeDisplayName => $"{DisplayName} to this node";

    public string GetDescription(RoleNames roles) =>
        $"Promotes a {roles.Replica} to primary and waits until every node {Completion}. {DataLossNote}";

    public string GetNodeDescription(RoleNames roles) =>
        $"Promotes this {roles.Replica} to primary and waits until every node {Completion}. {DataLossNote}";
}
