using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace RedisTopologies.Hosting.Publishing.Azure;

/// <summary>Checks whether the compute environments in the model can deploy what the topologies ask for.</summary>
internal static class AspireEnvironments
{
    /// <summary>
    /// Rejects a managed Redis next to one of Aspire's Azure environments. Such an environment stops azd from creating the key vault for
    /// the access key, and <c>aspire publish</c> and <c>aspire deploy</c> provision only the resources of Aspire's Azure packages.
    /// </summary>
    /// <exception cref="DistributedApplicationException">The model has both.</exception>
    public static Task RejectManagedRedisAsync(BeforeStartEvent starting)
    {
        if (starting.Services.GetRequiredService<IConfiguration>()["Pipeline:Step"] is "publish-compose" or "publish-kubernetes")
        {
            // Nothing is published to Azure.
            return Task.CompletedTask;
        }

        // Azure environments are Bicep resources, which have parameters. The Docker Compose and Kubernetes environments aren't.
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
