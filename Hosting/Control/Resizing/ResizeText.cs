using RedisTopologies.Hosting.Planning;
using RedisTopologies.Hosting.Planning.Files;

namespace RedisTopologies.Hosting.Control.Resizing;

/// <summary>Describes a resize in the log and in command results.</summary>
internal static class ResizeText
{
    /// <summary>Returns a phrase such as <c>adding cache-7, cache-8; dividing the slots among 4 shards</c>.</summary>
    public static string Describe(PendingResize resize) => string.Join("; ", new[]
    {
        resize.Joining.Count > 0 ? $"adding {string.Join(", ", resize.Joining)}" : null,
        resize.Leaving.Count > 0 ? $"removing {string.Join(", ", resize.Leaving)}" : null,
        resize.Shards is { } shards ? $"dividing the slots among {shards} shards" : null,
    }.OfType<string>());

    public static string DescribeResult(PendingResize resize, TopologyPlan plan, IReadOnlyList<string> warnings) =>
        AddWarnings(DescribeChange(resize, plan, isLossless: warnings.Count == 0), warnings);

    public static string AddWarnings(string text, IReadOnlyList<string> warnings) =>
        warnings.Count == 0 ? text : $"{text.TrimEnd('.')}. Warning: {string.Join(' ', warnings)}";

    private static string DescribeChange(PendingResize resize, TopologyPlan plan, bool isLossless)
    {
        var size = resize.Shards is { } shards ? $"{shards} shards" : $"{plan.DataMembers.Count} nodes";
        return resize switch
        {
            { Joining: [var node], Leaving: [] } when plan.Resource.NeedsOperator =>
                $"{node} joined {plan.Name}, which now has {size}. Restart running apps so that they connect to it.",
            { Joining: [_, ..] } => $"{string.Join(", ", resize.Joining)} joined {plan.Name}, which now has {size}",
            { Leaving: [var node] } =>
                $"{node} was removed from {plan.Name} and stopped.{(isLossless ? " No writes were lost." : null)}",
            { Leaving: [_, ..] } => $"{string.Join(", ", resize.Leaving)} were removed from {plan.Name}, which now has {size}",
            _ => $"The slots of {plan.Name} are divided evenly among {size}",
        };
    }
}
