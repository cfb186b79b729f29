using RedisTopologies.Hosting.Dashboard;

namespace RedisTopologies.Hosting.Commands;

/// <summary>The command that makes another node the master, in the words of its topology.</summary>
/// <param name="Name">The command on the topology, such as <c>fail-over</c>; that on a node ends with <c>-to-this</c>.</param>
/// <param name="DisplayName">Such as <c>Fail over</c>; on a node <c>to this node</c> follows.</param>
/// <param name="Completion">The state of the nodes when the command returns, after "waits until every node".</param>
/// <param name="Promise">The consequence for writes that were acknowledged.</param>
/// <param name="NeedsMaster">
/// Whether it is offered only while the topology serves: otherwise it is what brings back one without a master.
/// </param>
internal sealed record FailoverCommand(string Name, string DisplayName, string Completion, string Promise, bool NeedsMaster = true)
{
    public static FailoverCommand OfRedis { get; } = new(
        "fail-over",
        "Fail over",
        "has its new role",
        "A master that answers hands over without losing a write; of one that has ended, what it had not sent is lost.");

    public string NameOnNode => $"{Name}-to-this";

    public string DisplayNameOnNode => $"{DisplayName} to this node";

    public string Description(RoleNames roles) =>
        $"Makes a {roles.Replica} the {roles.Master} and waits until every node {Completion}. {Promise}";

    public string DescriptionOnNode(RoleNames roles) =>
        $"Makes this {roles.Replica} the {roles.Master} and waits until every node {Completion}. {Promise}";
}
