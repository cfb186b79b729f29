using Aspire.Hosting.Pipelines;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using RedisTopologies.Hosting.Publishing.Environments;

// The pipeline API is experimental, but it's the only way to take part in 'aspire deploy'.
#pragma warning disable ASPIREPIPELINES001

namespace RedisTopologies.Hosting.Publishing.Deployment;

/// <summary>Adds the steps of <c>aspire deploy</c> and <c>aspire destroy</c> to an application without a compute environment.</summary>
internal static partial class DeploymentSteps
{
    private const string Prepare = "prepare-redis-topologies";
    private const string Deploy = "deploy-redis-topologies";
    private const string Destroy = "destroy-redis-topologies";

    /// <summary>Registers the steps. Call this for each topology, before it's added to the model.</summary>
    public static void Add(IDistributedApplicationBuilder builder, RedisTopologyResource topology)
    {
        PublishingSteps.AddApplicationSteps(topology, () => StepsOf(builder));
        if (!builder.Resources.OfType<RedisTopologyResource>().Any())
        {
            builder.Pipeline.AddPipelineConfiguration(context => Connect(builder, context));
            builder.OnBeforeStart((_, _) => AddSecretsToModel(builder));
        }
    }

    /// <summary>The steps exist only when they're requested, because Aspire runs all steps if the command names none.</summary>
    private static bool IsRequested(IDistributedApplicationBuilder builder, params string[] steps) =>
        steps.Contains(builder.Configuration[PublishingSteps.StepSetting]) && ComputeEnvironments.Of(builder).Count == 0;

    private static bool IsDeploying(IDistributedApplicationBuilder builder) => IsRequested(builder, WellKnownPipelineSteps.Deploy, Deploy);

    private static IEnumerable<PipelineStep> StepsOf(IDistributedApplicationBuilder builder)
    {
        if (IsDeploying(builder))
        {
            yield return new PipelineStep
            {
                Name = Prepare,
                Description = "Chooses Docker Compose or Kubernetes and checks that the application can be deployed there.",
                Action = step => Deployer.PrepareAsync(new(step)),
            };
            yield return new PipelineStep
            {
                Name = Deploy,
                Description = "Deploys the application and waits until every topology is healthy.",
                Action = step => Deployer.DeployAsync(new(step)),
                DependsOnSteps = [Prepare, WellKnownPipelineSteps.DeployPrereq],
            };
        }

        if (IsRequested(builder, WellKnownPipelineSteps.Destroy, Destroy))
        {
            yield return new PipelineStep
            {
                Name = Destroy,
                Description = "Removes the application from Docker Compose or Kubernetes and keeps its volumes.",
                Action = step => Deployer.DestroyAsync(new(step)),
                DependsOnSteps = [WellKnownPipelineSteps.DestroyPrereq],
            };
        }
    }

    private static Task Connect(IDistributedApplicationBuilder builder, PipelineConfigurationContext context)
    {
        PipelineStep? Find(string name) => context.Steps.FirstOrDefault(step => step.Name == name);
        if (Find(Destroy) is { } destroy && !IsLeftToOtherSteps(builder, context, WellKnownPipelineSteps.Destroy))
        {
            destroy.RequiredBy(WellKnownPipelineSteps.Destroy);
        }

        if (Find(Deploy) is { } deploy && !IsLeftToOtherSteps(builder, context, WellKnownPipelineSteps.Deploy))
        {
            deploy.RequiredBy(WellKnownPipelineSteps.Deploy);

            // Aspire resolves parameters before it builds, so this also puts the checks before the builds.
            Find(Prepare)!.RequiredBy(WellKnownPipelineSteps.ProcessParameters);
            foreach (var app in DeploymentImages.ToBuild(context.Model, builder.Configuration))
            {
                context.GetSteps(app, WellKnownPipelineTags.BuildCompute).RequiredBy(Deploy);
            }
        }

        return Task.CompletedTask;
    }

    /// <summary>An AppHost with its own steps for a command uses only those, unless the user has chosen a target.</summary>
    private static bool IsLeftToOtherSteps(IDistributedApplicationBuilder builder, PipelineConfigurationContext context, string command)
    {
        var other = context.Steps.FirstOrDefault(step => step.RequiredBySteps.Contains(command));
        if (other is null || !IsRequested(builder, command) || new DeploymentSettings(builder.Configuration).Target is not null)
        {
            return false;
        }

        LogSkipped(context.Services.GetRequiredService<ILoggerFactory>().CreateLogger(HostingLog.Category), command, other.Name);
        return true;
    }

    /// <summary>Aspire prompts for and saves only parameters that are in the model or referenced by an app.</summary>
    private static Task AddSecretsToModel(IDistributedApplicationBuilder builder)
    {
        var topologies = builder.Resources.OfType<RedisTopologyResource>()
            .Where(topology => IsDeploying(builder) && topology.Publication!.HasOwnServers);
        foreach (var secret in topologies.SelectMany(topology => TopologyDeployment.Of(topology).Secrets.Values).ToArray())
        {
            if (!builder.Resources.Any(resource => string.Equals(resource.Name, secret.Name, StringComparison.OrdinalIgnoreCase)))
            {
                builder.Resources.Add(secret);
            }
        }

        return Task.CompletedTask;
    }

    [LoggerMessage(111, LogLevel.Warning, "'aspire {Command}' skips the Redis topologies, because the AppHost has its own step, {Step}. "
        + $"To include them, set {DeploymentSettings.TargetKey}.")]
    private static partial void LogSkipped(ILogger logger, string command, string step);
}
