using Aspire.Hosting.Publishing;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using RedisTopologies.Hosting.Publishing.Agent;
using RedisTopologies.Hosting.Publishing.Application;
using RedisTopologies.Hosting.Publishing.Omissions;
using RedisTopologies.Hosting.Publishing.Workloads;

namespace RedisTopologies.Hosting.Publishing.Azure;

/// <summary>Writes the manifest entries and Bicep files that azd deploys.</summary>
/// <remarks>
/// If all topologies use managed or existing servers, azd generates the Container Apps environment. If any topology has its own nodes, the
/// nodes and all apps run in an <see cref="AzureEnvironment"/>.
/// </remarks>
internal static class AzureManifest
{
    private const string ManagedFile = "managed-redis.bicep";
    private const string SizeFile = "managed-redis-size.bicep";

    /// <summary>Writes a topology's manifest entry.</summary>
    public static Task WriteAsync(RedisTopologyResource topology, ManifestPublishingContext context)
    {
        var publication = topology.Publication!;
        var hasOwnEnvironment = NeedsOwnEnvironment(context.ExecutionContext.Services.GetRequiredService<DistributedApplicationModel>());
        if (publication.Managed is { } managed)
        {
            return WriteManagedAsync(topology, managed, hasVault: !hasOwnEnvironment, context);
        }

        if (publication.HasOwnServers && hasOwnEnvironment)
        {
            return WriteNodesAsync(topology, context);
        }

        // Write only the connection string, because the servers already exist or a compute environment publishes the nodes.
        context.Writer.WriteString("type", "value.v0");
        context.WriteConnectionString(topology);
        return Task.CompletedTask;
    }

    /// <summary>
    /// Validates the application for Azure. If any topology has its own nodes, adds a Container Apps environment and assigns all apps to
    /// it. Also adds the <see cref="SecretStore"/> if the application needs it.
    /// </summary>
    /// <remarks>
    /// All validation must happen here. If an exception is thrown while the manifest is being written, the AppHost still exits with code 0,
    /// and azd reports invalid JSON instead of the error.
    /// </remarks>
    /// <exception cref="DistributedApplicationException">A topology or an app can't run in Azure Container Apps.</exception>
    public static async Task PrepareAsync(BeforeStartEvent starting, CancellationToken cancellationToken)
    {
        var model = starting.Model;
        if (HasComputeEnvironment(model))
        {
            return;
        }

        var log = new PublicationLog(
            starting.Services.GetRequiredService<ILoggerFactory>().CreateLogger(HostingLog.Category),
            NeedsOwnEnvironment(model) ? PublishingTargets.ContainerApps : PublishingTargets.Azd);
        ResourceOmissions.Report(model, log);
        var store = log.Target == PublishingTargets.Azd
            ? await AzdApps.PrepareAsync(model, starting.Services, log, cancellationToken).ConfigureAwait(false)
            : await PrepareOwnEnvironmentAsync(starting, log, cancellationToken).ConfigureAwait(false);
        var sizes = model.Resources.OfType<RedisTopologyResource>().Where(topology => topology.Publication!.Managed is not null)
            .SelectMany(topology => new[] { ManagedRedisParameters.CreateSku(topology), ManagedRedisParameters.CreateLocation(topology) });
        foreach (var parameter in store.Secrets.Concat(sizes))
        {
            AzdParameters.RejectHiddenValue(starting.Services.GetRequiredService<IConfiguration>(), parameter.Name);
        }
    }

    private static async Task<SecretStore> PrepareOwnEnvironmentAsync(
        BeforeStartEvent starting, PublicationLog log, CancellationToken cancellationToken)
    {
        var model = starting.Model;
        foreach (var topology in GetTopologiesWithNodes(model))
        {
            if (topology.ContainerAppsError is { } error)
            {
                throw new DistributedApplicationException($"{topology.Name}: {error}");
            }

            ValidateNames(TopologyDeployment.Create(topology).Groups.SelectMany(group => group.Nodes));
            RaftNodeImage.Validate(topology, starting.Services);
        }

        var services = await new ServiceReader(starting.Services, log).ReadAsync(model, cancellationToken).ConfigureAwait(false);
        ValidateNames(services.Select(service => service.HostName));
        var store = new SecretStore(
            GetTopologiesWithNodes(model).Select(topology => TopologyDeployment.Create(topology)),
            services.SelectMany(service => service.Environment.Values.Concat(service.Arguments)));
        foreach (var service in services)
        {
            var annotations = model.Resources.Single(resource => resource.Name == service.Name).Annotations;
            annotations.Add(new DeploymentTargetAnnotation(CreateTarget(service, store, log)));
            annotations.Add(new EnvironmentCallbackAnnotation(context => RemoveVaultSecrets(context.EnvironmentVariables)));
        }

        store.AddTo(model, log);
        AzureEnvironment.AddTo(model, log);
        return store;
    }

    private static bool HasComputeEnvironment(DistributedApplicationModel model) =>
        model.Resources.OfType<IComputeEnvironmentResource>().Any();

    private static bool NeedsOwnEnvironment(DistributedApplicationModel model) =>
        !HasComputeEnvironment(model) && GetTopologiesWithNodes(model).Any();

    private static IEnumerable<RedisTopologyResource> GetTopologiesWithNodes(DistributedApplicationModel model) =>
        model.Resources.OfType<RedisTopologyResource>().Where(topology => topology.Publication!.HasOwnServers);

    /// <summary>
    /// Writes the manifest entry for an Azure Managed Redis instance. An empty <c>keyVaultName</c> parameter makes azd create a key vault,
    /// but only when azd also generates the environment.
    /// </summary>
    private static Task WriteManagedAsync(
        RedisTopologyResource topology, ManagedRedis managed, bool hasVault, ManifestPublishingContext context)
    {
        var size = AddSize(topology, context);
        List<KeyValuePair<string, string>> parameters =
        [
            new("name", $"{{{size.Name}.outputs.name}}"),
            new("clusteringPolicy", managed.ClusteringPolicy),
            new("sku", $"{{{size.Name}.outputs.sku}}"),
            new("region", $"{{{size.Name}.outputs.region}}"),
        ];
        if (hasVault)
        {
            parameters.Add(new("keyVaultName", string.Empty));
        }

        var connectionString = hasVault
            ? topology.ConnectionStringExpression.ValueExpression
            : $"{new ManagedRedisValue(topology, ManagedRedisValue.HostName).ValueExpression}:{ManagedRedis.Port},ssl=true";
        return BicepEntry.WriteAsync(context, ManagedFile, EmbeddedFile.Read(ManagedFile), parameters, connectionString);
    }

    /// <summary>Adds the manifest entry that selects the size and region of an Azure Managed Redis instance.</summary>
    private static ManifestEntry AddSize(RedisTopologyResource topology, ManifestPublishingContext context)
    {
        var (sku, location) = (ManagedRedisParameters.CreateSku(topology), ManagedRedisParameters.CreateLocation(topology));
        context.TryAddDependentResources(sku);
        context.TryAddDependentResources(location);
        KeyValuePair<string, string>[] parameters =
        [
            new("topology", topology.Name),
            new("redisSku", sku.ValueExpression),
            new("redisLocation", location.ValueExpression),
            new("unsetLength", $"{Placeholder.Length}"),
        ];
        var size = new ManifestEntry(
            $"{topology.Name}-redis-size", entry => BicepEntry.WriteAsync(entry, SizeFile, EmbeddedFile.Read(SizeFile), parameters));
        context.TryAddDependentResources(size);
        return size;
    }

    /// <summary>Writes the manifest entry and Bicep file for a topology's nodes.</summary>
    /// <remarks>
    /// Nodes with a prebuilt image are published as infrastructure, which <c>azd provision</c> updates. Otherwise, the topology is
    /// published as a service, which <c>azd deploy</c> updates, because azd builds images only for services. Both forms create the same
    /// Azure resources.
    /// </remarks>
    private static async Task WriteNodesAsync(RedisTopologyResource topology, ManifestPublishingContext context)
    {
        var services = context.ExecutionContext.Services;
        var isBuilt = RaftNodeImage.IsBuiltFor(topology, services);
        var deployment = TopologyDeployment.Create(topology);
        var options = WorkloadReader.Read(topology, services.GetRequiredService<IConfiguration>());
        var log = new PublicationLog(
            services.GetRequiredService<ILoggerFactory>().CreateLogger(HostingLog.Category), PublishingTargets.ContainerApps);
        NodeApps.CheckSize(deployment, log);
        var runtimeImage = RuntimeImage.Choose(options.RuntimeImage, topology, log);
        var parameters = new BicepParameters();
        var (file, text) = ($"{topology.Name}.bicep", NodeApps.Write(deployment, isBuilt, runtimeImage, parameters));
        var connectionString = topology.ConnectionStringExpression.ValueExpression;
        if (isBuilt)
        {
            context.Writer.WriteString("type", "container.v1");
            context.Writer.WriteString("connectionString", connectionString);
            await RaftNodeImage.WriteBuildAsync(context).ConfigureAwait(false);
            context.Writer.WriteStartObject("deployment");
            await BicepEntry.WriteAsync(context, file, text, parameters.Values).ConfigureAwait(false);
            context.Writer.WriteEndObject();
            return;
        }

        if (topology.Settings.Image is null)
        {
            context.TryAddDependentResources(RaftNodeImage.CreateParameter(topology));
        }

        await BicepEntry.WriteAsync(context, file, text, parameters.Values, connectionString).ConfigureAwait(false);
    }

    /// <summary>
    /// Removes environment variables that refer to azd's key vault, which doesn't exist in a custom environment. The app's Bicep file sets
    /// these variables instead.
    /// </summary>
    private static void RemoveVaultSecrets(Dictionary<string, object> variables)
    {
        static bool IsInVault(object value) =>
            value is ManagedRedisValue { IsSecret: true }
            || (value is ReferenceExpression expression && expression.ValueProviders.Any(IsInVault));
        foreach (var (name, _) in variables.Where(variable => IsInVault(variable.Value)).ToArray())
        {
            variables.Remove(name);
        }
    }

    private static void ValidateNames(IEnumerable<string> apps)
    {
        foreach (var name in apps)
        {
            PublishedName.ValidateLength(name, AzureEnvironment.MaxNameLength, "Azure Container Apps");
        }
    }

    /// <summary>Creates the container app that a project or container is deployed to.</summary>
    private static ManifestEntry CreateTarget(PublishedService service, SecretStore store, PublicationLog log)
    {
        var parameters = new BicepParameters();
        var text = ServiceApp.Write(service, store, parameters, log);
        return new($"{service.Name}-app", context => BicepEntry.WriteAsync(context, $"{service.Name}.bicep", text, parameters.Values));
    }
}
