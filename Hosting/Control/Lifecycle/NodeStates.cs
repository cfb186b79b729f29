using RedisLib.Administration;
using RedisTopologies.Hosting.Planning;

namespace RedisTopologies.Hosting.Control.Lifecycle;

/// <summary>Provides methods for checking and waiting for the resource states of a topology's nodes.</summary>
internal static class NodeStates
{
    /// <summary>
    /// A transient state that is published to trigger an immediate health check. Aspire checks a healthy resource only every 30 seconds, or
    /// when its state text changes.
    /// </summary>
    public const string Checking = "Checking";

    /// <summary>Determines whether a resource state indicates that the resource is running.</summary>
    public static bool IsRunning(string? state) => state is Checking || state == KnownResourceStates.Running;

    /// <summary>
    /// Waits until all nodes are running. If a node exits, <paramref name="failed"/> is called and the wait continues, because the user may
    /// restart the node.
    /// </summary>
    public static async Task WaitForAllRunningAsync(
        ResourceNotificationService notifications,
        TopologyPlan plan,
        Func<string, Task> failed,
        CancellationToken cancellationToken)
    {
        var states = plan.Members.ToDictionary(node => node.Name, _ => string.Empty, StringComparer.Ordinal);
        await foreach (var update in notifications.WatchAsync(cancellationToken).ConfigureAwait(false))
        {
            var name = update.Resource.Name;
            if (!states.TryGetValue(name, out var before))
            {
                continue;
            }

            states[name] = update.Snapshot.State?.Text ?? string.Empty;
            if (states.Values.All(IsRunning))
            {
                return;
            }

            if (states[name] != before && HasExited(states[name]))
            {
                await failed(DescribeExit(name, update.Snapshot)).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Waits until any node exits and returns an error message that describes the exit.</summary>
    public static async Task<string> WaitForAnyExitAsync(
        ResourceNotificationService notifications, TopologyPlan plan, CancellationToken cancellationToken)
    {
        var names = plan.Members.Select(node => node.Name).ToHashSet(StringComparer.Ordinal);
        await foreach (var update in notifications.WatchAsync(cancellationToken).ConfigureAwait(false))
        {
            if (names.Contains(update.Resource.Name) && HasExited(update.Snapshot.State?.Text))
            {
                return DescribeExit(update.Resource.Name, update.Snapshot);
            }
        }

        throw new OperationCanceledException(cancellationToken);
    }

    /// <summary>
    /// Determines whether all nodes have stopped, meaning that no node responds and the orchestrator reports that each has exited.
    /// </summary>
    public static async Task<bool> HaveAllExitedAsync(
        ResourceNotificationService notifications,
        TopologyPlan plan,
        TopologyDescription observed,
        CancellationToken cancellationToken)
    {
        if (observed.Nodes.Any(node => node.Role != NodeRole.Unknown))
        {
            return false;
        }

        foreach (var node in plan.Members)
        {
            var current = await notifications.WaitForResourceAsync(node.Name, _ => true, cancellationToken).ConfigureAwait(false);
            if (!HasExited(current.Snapshot.State?.Text))
            {
                return false;
            }
        }

        return true;
    }

    internal static string DescribeExit(string node, CustomResourceSnapshot snapshot)
    {
        if (snapshot.State?.Text == KnownResourceStates.RuntimeUnhealthy)
        {
            return $"{node} isn't running because the container runtime isn't responding. Start the container runtime.";
        }

        var how = snapshot.State?.Text == KnownResourceStates.FailedToStart ? "failed to start" : "exited before the topology was formed";
        var code = snapshot.ExitCode is { } exitCode ? $" with exit code {exitCode}" : string.Empty;
        return $"{node} {how}{code}. Check its console log for details.";
    }

    /// <summary>
    /// Determines whether a resource state indicates that a node has stopped. This includes <c>RuntimeUnhealthy</c>, which Aspire doesn't
    /// treat as a terminal state.
    /// </summary>
    public static bool HasExited(string? state) =>
        state == KnownResourceStates.RuntimeUnhealthy || KnownResourceStates.TerminalStates.Contains(state);
}
