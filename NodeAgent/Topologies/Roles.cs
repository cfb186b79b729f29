using NodeAgent.Core.Nodes;
using NodeAgent.Core.Settings;

namespace NodeAgent.Topologies;

/// <summary>Creates the role for each kind of node.</summary>
internal static class Roles
{
    public static Role Create(Node node) => node.Settings.Kind switch
    {
        _ => throw new StartException($"this agent doesn't support {node.Settings.Kind} nodes. Publish the application again."),
    };
}
