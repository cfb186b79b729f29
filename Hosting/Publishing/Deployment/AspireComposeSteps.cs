using Aspire.Hosting.Pipelines;
using RedisTopologies.Hosting.Publishing.Deployment.Ownership;
using RedisTopologies.Hosting.Publishing.Environments;

// The pipeline API is experimental, but it's the only way to extend 'aspire deploy'.
#pragma warning disable ASPIREPIPELINES001

namespace RedisTopologies.Hosting.Publishing.Deployment;

/// <summary>
/// Checks the owner of the project that Aspire's Docker Compose environment deploys nodes to. Aspire gives staging and production the same
/// project name, so they would share containers and volumes.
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
            RequiredBySteps = [WellKnownPipelineSteps.Deploy],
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
        var ownership = new ComposeOwnership(context, $"aspire-{environment}{suffix}".ToLowerInvariant());
        await Deployer.ClaimAsync(context, [await ownership.ReadAspireProjectAsync().ConfigureAwait(false)]).ConfigureAwait(false);
    }
}
