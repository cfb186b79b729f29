using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace RedisTopologies.Hosting.Publishing.Azure;

/// <summary>Validates that the model's compute environments can deploy the topologies as configured.</summary>
internal static class AspireEnvironments
{
    /// <summary>
    /// Throws if a topology is published as Azure Managed Redis and the model contains one of Aspire's Azure environments.
    /// </summary>
    /// <remarks>
    /// Such an environment prevents azd from creating the key vault for the access key. In addition, <c>aspire publish</c> and <c>aspire
    /// deploy</c> provision only resources from Aspire's own Azure packages.
    /// </remarks>
    /// <exception cref="DistributedApplicationException">The model contains both a managed Redis and an Azure environment.</exception>
    public static Task RejectManagedRedisAsync(BeforeStartEvent starting)
    {
        if (starting.Services.GetRequiredService<IConfiguration>()["Pipeline:Step"] is "publish-compose" or "publish-kubernetes")
        {
            // These steps don't publish anything to Azure.
            return Task.CompletedTask;
        }

        // Azure environments are Bicep resources, so they have parameters. Docker Compose and Kubernetes environments don't.
        var environment = starting.Model.Resources.OfType<IComputeEnvironmentResource>().OfType<IResourceWithParameters>().FirstOrDefault();
        var topology = starting.Model.Resources.OfType<RedisTopologyResource>().FirstOrDefault(
            candidate => candidate.Publication is { Managed: not null } or { Existing: null, HasOwnServersOnAzure: false });
        return environment is null || topology is null
            ? Task.CompletedTask
            : throw new DistributedApplicationException(
                $"{topology.Name}: this package can't deploy an Azure Managed Redis with the Azure environment '{environment.Name}', "
                + "which has no way to pass the access key to your apps. "
                + $"When publishing, add AddAzureManagedRedis(\"{topology.Name}\").WithAccessKeyAuthentication() from "
                + "Aspire.Hosting.Azure.Redis instead of the topology. Alternatively, call PublishAsConnectionString() to use an existing "
                + "server, or remove the environment and deploy with azd.");
    }
}
