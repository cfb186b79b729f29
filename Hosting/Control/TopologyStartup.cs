using Aspire.Hosting.Eventing;
using RedisTopologies.Hosting.Model.Configuration;
using RedisTopologies.Hosting.Planning;
using RedisTopologies.Hosting.Planning.Files;

namespace RedisTopologies.Hosting.Control;

/// <summary>Registers the callbacks that run when Aspire starts a topology or one of its nodes.</summary>
internal static class TopologyStartup
{
    /// <summary>
    /// The environment variable that holds a hash of a persistent node's configuration. Aspire restarts the node when the value changes.
    /// </summary>
    private const string FingerprintVariable = "REDIS_TOPOLOGIES_CONFIGURATION";

    /// <summary>
    /// Starts the controller when Aspire initializes the topology's resource, and then continues any unfinished resize.
    /// </summary>
    public static void ConnectTopology(IDistributedApplicationEventing eventing, RunningTopology topology, PrimaryEndpoint primary) =>
        eventing.Subscribe<InitializeResourceEvent>(topology.Resource, (initialized, _) =>
        {
            topology.Controller.Start(initialized, primary);
            topology.Resizer.ResumePending();
            return Task.CompletedTask;
        });

    /// <summary>Registers the callbacks that wait for the topology's dependencies and configure a node each time it starts.</summary>
    public static void ConnectNodes(RunningTopology topology)
    {
        var (plan, controller) = (topology.Plan, topology.Controller);

        // Prepare each node in its BeforeResourceStartedEvent, before the AppHost's own handlers for the node run.
        topology.Resource.NodesInModel?.Starting = async (node, cancellationToken) =>
        {
            await controller.StartGate.PassAsync(cancellationToken).ConfigureAwait(false);
            if (plan.Nodes.Contains(node))
            {
                GracefulStop.Intercept(node, controller);
            }

            if (node is RedisNodeProcessResource)
            {
                await controller.PrepareProcessAsync(node, cancellationToken).ConfigureAwait(false);
            }
        };
        foreach (var node in plan.Nodes.Concat(plan.DrillServers))
        {
            // Insert the annotations first, so that the AppHost's own files and variables take precedence.
            if (node is RedisNodeContainerResource)
            {
                node.Annotations.Insert(0, ConfigurationFiles(node, topology));
            }

            if (plan.IsPersistent && plan.Nodes.Contains(node))
            {
                node.Annotations.Insert(0, new EnvironmentCallbackAnnotation(async context =>
                    context.EnvironmentVariables[FingerprintVariable] =
                        await controller.FingerprintAsync(node, context.CancellationToken).ConfigureAwait(false)));
            }
        }
    }

    private static ContainerFileSystemCallbackAnnotation ConfigurationFiles(IRedisNodeResource node, RunningTopology topology) => new()
    {
        DestinationPath = "/",
        DefaultOwner = topology.Resource.Settings.ContainerUser,
        DefaultGroup = topology.Resource.Settings.ContainerUser,
        Callback = async (_, cancellationToken) =>
        {
            var (name, text) = await topology.Controller.PrepareContainerAsync(node, cancellationToken).ConfigureAwait(false);
            var files = topology.Plan.TlsFiles.Prepend(new(name, text))
                .Select(file => new ContainerFile { Name = file.Key, Contents = file.Value, Mode = PrivateFiles.FileMode });

            // The agent writes to the directory. If the engine created it, it would belong to root.
            return [new ContainerDirectory { Name = NodeConfiguration.ContainerConfigurationDirectory[1..], Entries = [.. files] }];
        },
    };
}
