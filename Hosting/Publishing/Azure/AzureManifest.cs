using Aspire.Hosting.Publishing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using RedisTopologies.Hosting.Publishing.Application;
using RedisTopologies.Hosting.Publishing.Omissions;

namespace RedisTopologies.Hosting.Publishing.Azure;

/// <summary>
/// Writes the entries of azd's manifest, and the Bicep files beside it. Where all topologies are managed or existing ones, azd makes the
/// environment of the programs. Servers of the application's own need one with a network, which is made here then, and all programs run in
/// it.
/// </summary>
internal static class AzureManifest
{
    private const string BicepType = "azure.bicep.v0";
    private const string ManagedFile = "managed-redis.bicep";

    public static async Task WriteAsync(RedisTopologyResource topology, ManifestPublishingContext context)
    {
        var publication = topology.Publication!;
        if (publication.Existing is not null)
        {
            context.Writer.WriteString("type", "value.v0");
            context.WriteConnectionString(topology);
        }
        else if (publication.Managed is { } managed)
        {
            var hasVault = !HasOwnServers(context.ExecutionContext.Services);
            await WriteFileAsync(context, ManagedFile, BicepText.Read(ManagedFile)).ConfigureAwait(false);
            WriteEntry(
                context,
                ManagedFile,
                hasVault
                    ? topology.ConnectionStringExpression.ValueExpression
                    : $"{new ManagedRedisValue(topology, ManagedRedisValue.HostName).ValueExpression}:{ManagedRedis.Port},ssl=true",
                [
                    new("topology", topology.Name),
                    new("clusteringPolicy", managed.ClusteringPolicy),
                    .. hasVault
                        ? [new KeyValuePair<string, string>("keyVaultName", string.Empty)]
                        : Array.Empty<KeyValuePair<string, string>>(),
                ]);
        }
        else
        {
            var deployment = TopologyDeployment.Of(topology);
            var parameters = new BicepParameters();
            await WriteFileAsync(context, $"{topology.Name}.bicep", NodeApps.Write(deployment, parameters)).ConfigureAwait(false);
            foreach (var secret in deployment.Secrets.Values)
            {
                context.TryAddDependentResources(secret);
            }

            if (topology.Settings.Image is null)
            {
                context.TryAddDependentResources(NodeApps.ImageParameterOf(topology));
            }

            WriteEntry(context, $"{topology.Name}.bicep", topology.ConnectionStringExpression.ValueExpression, parameters.Values);
        }
    }

    /// <summary>Gives the programs of an application with servers of its own the environment in which those are.</summary>
    /// <exception cref="DistributedApplicationException">A topology can not be had as container apps.</exception>
    public static async Task PrepareAsync(BeforeStartEvent starting, CancellationToken cancellationToken)
    {
        var log = new PublicationLog(
            starting.Services.GetRequiredService<ILoggerFactory>().CreateLogger(HostingLog.Category),
            HasOwnServers(starting.Services) ? PublishingTargets.ContainerApps : PublishingTargets.Azd);

        // An environment of Aspire's publishes the programs by its own rules.
        if (!starting.Model.Resources.OfType<IComputeEnvironmentResource>().Any())
        {
            ResourceOmissions.Report(starting.Model, log);
        }

        if (log.Target == PublishingTargets.Azd)
        {
            return;
        }

        foreach (var topology in starting.Model.Resources.OfType<RedisTopologyResource>()
            .Where(topology => topology.Publication!.HasOwnServers))
        {
            if (topology.ContainerAppsProblem is { } problem)
            {
                throw new DistributedApplicationException($"{topology.Name}: {problem}");
            }

            DemandNames(TopologyDeployment.Of(topology).Groups.SelectMany(group => group.Nodes));
        }

        var environment = new AzureEnvironment();
        environment.Annotations.Add(new ManifestPublishingCallbackAnnotation(async context =>
        {
            await WriteFileAsync(context, AzureEnvironment.File, BicepText.Read(AzureEnvironment.File)).ConfigureAwait(false);
            WriteEntry(context, AzureEnvironment.File, connectionString: null, [new("userPrincipalId", string.Empty)]);
        }));
        var services = await new ProgramReader(starting.Services, log).ReadAsync(starting.Model, cancellationToken).ConfigureAwait(false);
        DemandNames(services.Select(service => service.HostName));
        foreach (var service in services)
        {
            var annotations = starting.Model.Resources.Single(resource => resource.Name == service.Name).Annotations;
            annotations.Add(new DeploymentTargetAnnotation(TargetOf(service, log)));
            annotations.Add(new EnvironmentCallbackAnnotation(context => RemoveVaultSecrets(context.EnvironmentVariables)));
        }

        starting.Model.Resources.Add(environment);
    }

    /// <summary>
    /// This environment has no key vault for the manifest to refer to. The program gets these variables from its Bicep file.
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

    private static void DemandNames(IEnumerable<string> apps)
    {
        foreach (var name in apps)
        {
            PublishedName.Demand(name, AzureEnvironment.LongestName, "Azure Container Apps");
        }
    }

    private static AzureProgram TargetOf(PublishedService service, PublicationLog log)
    {
        var target = new AzureProgram($"{service.Name}-app");
        target.Annotations.Add(new ManifestPublishingCallbackAnnotation(async context =>
        {
            var parameters = new BicepParameters();
            var text = ProgramApp.Write(service, parameters, log);
            await WriteFileAsync(context, $"{service.Name}.bicep", text).ConfigureAwait(false);
            WriteEntry(context, $"{service.Name}.bicep", connectionString: null, parameters.Values);
        }));
        return target;
    }

    private static bool HasOwnServers(IServiceProvider services) =>
        services.GetRequiredService<DistributedApplicationModel>().Resources.OfType<RedisTopologyResource>()
            .Any(topology => topology.Publication!.HasOwnServers);

    private static void WriteEntry(
        ManifestPublishingContext context, string file, string? connectionString, IEnumerable<KeyValuePair<string, string>> parameters)
    {
        context.Writer.WriteString("type", BicepType);
        if (connectionString is not null)
        {
            context.Writer.WriteString("connectionString", connectionString);
        }

        context.Writer.WriteString("path", file);
        context.Writer.WriteStartObject("params");
        foreach (var (name, value) in parameters)
        {
            context.Writer.WriteString(name, value);
        }

        context.Writer.WriteEndObject();
    }

    private static Task WriteFileAsync(ManifestPublishingContext context, string name, string text) =>
        File.WriteAllTextAsync(
            Path.Combine(Path.GetDirectoryName(Path.GetFullPath(context.ManifestPath))!, name), text, context.CancellationToken);

    /// <summary>The deployment of a program.</summary>
    private sealed class AzureProgram(string name) : Resource(name);
}
