using RedisTopologies.Hosting.Planning.Agent;
using RedisTopologies.Hosting.Planning.LocalMachine;

namespace RedisTopologies.Hosting.Publishing.Deployment;

/// <summary>Waits until the nodes of a deployed topology report that it has the published size.</summary>
internal static class ResizeProgress
{
    /// <summary>The interval between checks. Each check starts a process in a container.</summary>
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(2);

    /// <summary>Waits for each group of the topology. Returns immediately if the topology can't be resized.</summary>
    /// <param name="context">The deployment context.</param>
    /// <param name="topology">The topology.</param>
    /// <param name="runInNode">Runs a command in the container of the node that has the specified name.</param>
    /// <exception cref="DistributedApplicationException">The resize didn't finish within the deployment timeout.</exception>
    public static Task WaitAsync(
        DeploymentContext context, TopologyDeployment topology, Func<string, IReadOnlyList<string>, Task<ProcessResult>> runInNode) =>
        topology.Shape is not { } shape ? Task.CompletedTask : context.ReportAsync($"Checking {topology.Topology.Name}", async () =>
        {
            var start = context.Time.GetTimestamp();
            foreach (var group in topology.Groups)
            {
                while (await runInNode(group.Nodes[0], group.Command(NodeLauncher.Resized, $"{shape}")).ConfigureAwait(false)
                    is { Succeeded: false } result)
                {
                    if (context.Time.GetElapsedTime(start) >= context.Settings.Timeout)
                    {
                        throw new DistributedApplicationException(
                            $"{group.Name} didn't reach its new size within {context.Settings.Timeout}. The nodes keep trying, so don't "
                            + $"remove any of them. Fix the cause, or increase {DeploymentSettings.TimeoutKey}, and deploy again. "
                            + $"{group.Nodes[0]} reports:\n{context.Tools.FormatOutput(result)}");
                    }

                    await Task.Delay(PollInterval, context.Time, context.CancellationToken).ConfigureAwait(false);
                }
            }
        });
}
