using Aspire.Hosting.Pipelines;
using RedisTopologies.Hosting.Publishing.Deployment.Ownership;
using RedisTopologies.Hosting.Publishing.Environments;

// The pipeline API is experimental, but it's the only way to extend 'aspire deploy'.
#pragma warning disable ASPIREPIPELINES001

namespace RedisTopologies.Hosting.Publishing.Deployment;

/// <summary>
/// Checks the owner of the project that Aspire's Docker Compose environment deploys nodes to. Aspire gives staging and production the same
/// project name, so they would share containers and volumes. Also reads the deployed node secrets, so that they aren't generated again.
/// </summary>
internal static class AspireComposeSteps
{
    /// <summary>The number of characters of the AppHost's path hash that Aspire puts in the project name.</summary>
    private const int HashLength = 8;

    /// <summary>Registers the steps. Call this method for each topology before adding the topology to the model.</summary>
    public static void Add(IDistributedApplicationBuilder builder, RedisTopologyResource topology)
    {
        PublishingSteps.AddApplicationSteps(topology, () => GetDeployed(builder).Select(name => new PipelineStep
        {
            Name = GetCheckStep(name),
            Description = "Checks that the Docker Compose project doesn't belong to another environment.",
            Action = step => ClaimAsync(new(builder, step), name),
            RequiredBySteps = [WellKnownPipelineSteps.Deploy, WellKnownPipelineSteps.ProcessParameters],
        }));
        if (builder.Resources.OfType<RedisTopologyResource>().Any())
        {
            return;
        }

        builder.Pipeline.AddPipelineConfiguration(context =>
        {
            foreach (var name in GetDeployed(builder))
            {
                context.Steps.FirstOrDefault(step => step.Name == GetUpStep(name))?.DependsOn(GetCheckStep(name));
            }

            return Task.CompletedTask;
        });
    }

    private static string GetCheckStep(string environment) => $"check-owner-{environment}";

    private static string GetUpStep(string environment) => $"docker-compose-up-{environment}";

    /// <summary>Returns the names of the Compose environments that the current command deploys nodes to.</summary>
    private static IEnumerable<string> GetDeployed(IDistributedApplicationBuilder builder) =>
        builder.Resources.OfType<RedisNodeContainerResource>().Select(node => node.GetComputeEnvironment())
            .OfType<IComputeEnvironmentResource>().Where(ComposeEnvironment.Matches).Select(environment => environment.Name)
            .Distinct(StringComparer.Ordinal)
            .Where(name => builder.Configuration[PublishingSteps.StepSetting] is { } step
                && (step == WellKnownPipelineSteps.Deploy || step == GetUpStep(name)));

    private static async Task ClaimAsync(DeploymentContext context, string environment)
    {
        // Aspire doesn't expose the project name, so compute it in the same way.
        var suffix = context.Configuration["AppHost:PathSha256"] is { Length: >= HashLength } hash ? $"-{hash[..HashLength]}" : null;
        var name = $"aspire-{environment}{suffix}".ToLowerInvariant();
        var owner = await new ComposeOwnership(context, name).ReadAspireProjectAsync().ConfigureAwait(false);
        await Deployer.ClaimAsync(context, [owner]).ConfigureAwait(false);
        await LoadNodeSecretsAsync(context, new ComposeProject(context.Tools, compose: [], name, folder: string.Empty), environment)
            .ConfigureAwait(false);
    }

    /// <summary>Without Aspire's cache, as on a build agent, every deployment would get a new secret and restart all nodes.</summary>
    private static async Task LoadNodeSecretsAsync(DeploymentContext context, ComposeProject project, string environment)
    {
        foreach (var topology in context.Model.Resources.OfType<RedisNodeContainerResource>()
            .Where(node => node.GetComputeEnvironment()?.Name == environment).Select(node => node.Topology).Distinct())
        {
            var secret = topology.Publication!.NodeSecret.Name;
            if (SecretParameter.FindValue(context.Configuration, secret) is null
                && await project.ReadNodeSecretAsync(TopologyDeployment.Create(topology)).ConfigureAwait(false) is { } deployed)
            {
                context.Configuration[SecretParameter.GetKeys(secret)[0]] = deployed;
            }
        }
    }
}
