using RedisTopologies.Hosting.Control.Lifecycle;

namespace RedisTopologies.Hosting.Control;

/// <summary>Makes Aspire's stop and restart commands on a node go through the controller. Aspire has no event before a stop.</summary>
internal static class GracefulStop
{
    /// <summary>Wraps the commands, unless that's already done. Aspire adds them shortly before the node first starts.</summary>
    public static void Intercept(IRedisNodeResource node, TopologyController controller)
    {
        if (node.IsSentinel || node.HasAnnotationOfType<InterceptedAnnotation>())
        {
            return;
        }

        node.Annotations.Add(new InterceptedAnnotation());
        foreach (var original in node.Annotations.OfType<ResourceCommandAnnotation>()
            .Where(command => command.Name == KnownResourceCommands.StopCommand || command.Name == KnownResourceCommands.RestartCommand)
            .ToList())
        {
            node.Annotations[node.Annotations.IndexOf(original)] = new ResourceCommandAnnotation(
                original.Name,
                original.DisplayName,
                original.UpdateState,
                context => controller.StopAsync(node, () => original.ExecuteCommand(context), context.CancellationToken),
                original.DisplayDescription,
                original.Arguments,
                original.ConfirmationMessage,
                original.IconName,
                original.IconVariant,
                original.IsHighlighted);
        }
    }

    private sealed class InterceptedAnnotation : IResourceAnnotation;
}
