using Aspire.Hosting.Pipelines;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using RedisTopologies.Hosting.Publishing.Environments;

// The pipeline API is experimental, but it's the only way to extend 'aspire deploy'.
#pragma warning disable ASPIREPIPELINES001

namespace RedisTopologies.Hosting.Publishing.Deployment;

/// <summary>
/// Adds the pipeline steps for <c>aspire deploy</c> and <c>aspire destroy</c> to an application that has no compute environment.
/// </summary>
internal static partial class DeploymentSteps
{
    private const string Prepare = "prepare-redis-topologies";
    private const string Deploy = "deploy-redis-topologies";
    private const string Destroy = "destroy-redis-topologies";

    /// <summary>Registers the deployment steps. Call this method for each topology before adding the topology to the model.</summary>
    public static void Add(IDistributedApplicationBuilder builder, RedisTopologyResource topology)
    {
        PublishingSteps.AddApplicationSteps(topology, () => CreateSteps(builder));
        AspireComposeSteps.Add(builder, topology);
        if (!builder.Resources.OfType<RedisTopologyResource>().Any())
        {
            builder.Pipeline.AddPipelineConfiguration(context => Connect(builder, context));
            builder.OnBeforeStart((_, _) => AddSecretsToModel(builder));
        }
    }

    /// <summary>
    /// Returns whether one of the specified steps was requested and the application has no compute environment. Deployment steps are
    /// created only on request, because Aspire runs all steps if the command doesn't specify one.
    /// </summary>
    private static bool IsRequested(IDistributedApplicationBuilder builder, params string[] steps) =>
        steps.Contains(builder.Configuration[PublishingSteps.StepSetting]) && ComputeEnvironments.GetAll(builder).Count == 0;

    private static bool IsDeploying(IDistributedApplicationBuilder builder) => IsRequested(builder, WellKnownPipelineSteps.Deploy, Deploy);

    private static IEnumerable<PipelineStep> CreateSteps(IDistributedApplicationBuilder builder)
    {
        if (IsDeploying(builder))
        {
            yield return new PipelineStep
            {
                Name = Prepare,
                Description = "Chooses Docker Compose or Kubernetes and checks that the application can be deployed there.",
                Action = step => Deployer.PrepareAsync(new(builder, step)),
            };
            yield return new PipelineStep
            {
                Name = Deploy,
                Description = "Deploys the application and waits until every topology is healthy.",
                Action = step => Deployer.DeployAsync(new(builder, step)),
                DependsOnSteps = [Prepare, WellKnownPipelineSteps.DeployPrereq],
            };
        }

        if (IsRequested(builder, WellKnownPipelineSteps.Destroy, Destroy))
        {
            yield return new PipelineStep
            {
                Name = Destroy,
                Description = "Removes the application from Docker Compose or Kubernetes and keeps its volumes.",
                Action = step => Deployer.DestroyAsync(new(builder, step)),
                DependsOnSteps = [WellKnownPipelineSteps.DestroyPrereq],
            };
        }
    }

    private static Task Connect(IDistributedApplicationBuilder builder, PipelineConfigurationContext context)
    {
        PipelineStep? Find(string name) => context.Steps.FirstOrDefault(step => step.Name == name);
        if (Find(Destroy) is { } destroy && !ShouldSkip(builder, context, WellKnownPipelineSteps.Destroy))
        {
            destroy.RequiredBy(WellKnownPipelineSteps.Destroy);
        }

        if (Find(Deploy) is { } deploy && !ShouldSkip(builder, context, WellKnownPipelineSteps.Deploy))
        {
            deploy.RequiredBy(WellKnownPipelineSteps.Deploy);

            // Run the checks before parameters are resolved. Aspire builds images after that, so the checks also precede the builds.
            Find(Prepare)!.RequiredBy(WellKnownPipelineSteps.ProcessParameters);
            foreach (var app in DeploymentImages.GetResourcesToBuild(context.Model, builder.Configuration))
            {
                context.GetSteps(app, WellKnownPipelineTags.BuildCompute).RequiredBy(Deploy);
            }
        }

        return Task.CompletedTask;
    }

    /// <summary>
    /// Returns whether to skip this package's step because the AppHost defines its own step for the command. The step isn't skipped if the
    /// user has configured a deployment target.
    /// </summary>
    private static bool ShouldSkip(IDistributedApplicationBuilder builder, PipelineConfigurationContext context, string command)
    {
        var other = context.Steps.FirstOrDefault(step => step.RequiredBySteps.Contains(command));
        if (other is null || !IsRequested(builder, command) || new DeploymentSettings(builder.Configuration).Target is not null)
        {
            return false;
        }

        LogSkipped(context.Services.GetRequiredService<ILoggerFactory>().CreateLogger(HostingLog.Category), command, other.Name);
        return true;
    }

    /// <summary>
    /// Adds the nodes' secret parameters to the model. Aspire prompts for and saves a parameter only if it's in the model or referenced by
    /// an app.
    /// </summary>
    private static Task AddSecretsToModel(IDistributedApplicationBuilder builder)
    {
        var topologies = builder.Resources.OfType<RedisTopologyResource>()
            .Where(topology => IsDeploying(builder) && topology.Publication!.HasOwnServers);
        foreach (var secret in topologies.SelectMany(topology => TopologyDeployment.Create(topology).Secrets.Values).ToArray())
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
