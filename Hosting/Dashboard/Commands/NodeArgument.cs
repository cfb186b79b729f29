using RedisTopologies.Hosting.Planning;

namespace RedisTopologies.Hosting.Dashboard.Commands;

/// <summary>Defines the optional command argument that selects a data node of a topology.</summary>
internal static class NodeArgument
{
    private const string Name = "node";
    private const string Automatic = "auto";

    /// <summary>Creates the argument.</summary>
    /// <param name="plan">The plan of the topology.</param>
    /// <param name="label">The label of the argument.</param>
    /// <param name="automatic">A description of the node that is selected by default.</param>
    /// <param name="loading">The callback that narrows the options when the command is opened, or null to offer every data node.</param>
    public static InteractionInput Create(TopologyPlan plan, string label, string automatic, InputLoadOptions? loading = null) => new()
    {
        Name = Name,
        Label = label,
        InputType = InputType.Choice,
        Value = Automatic,
        Options = GetOptions(automatic, plan.DataNodes.Select(node => node.Name)),
        DynamicLoading = loading,
    };

    /// <summary>Returns the automatic choice, followed by the specified nodes.</summary>
    public static IReadOnlyList<KeyValuePair<string, string>> GetOptions(string automatic, IEnumerable<string> nodes) =>
        [new(Automatic, automatic), .. nodes.Select(node => KeyValuePair.Create(node, node))];

    /// <summary>Returns the name of the selected node, or null if the command should choose.</summary>
    public static string? GetValue(ExecuteCommandContext context) =>
        context.Arguments.TryGetByName(Name, out var input) && input.Value is not (null or "" or Automatic) ? input.Value : null;
}
