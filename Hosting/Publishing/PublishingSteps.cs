using Aspire.Hosting.Pipelines;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using RedisTopologies.Hosting.Publishing.Azure;
using RedisTopologies.Hosting.Publishing.Compose;
using RedisTopologies.Hosting.Publishing.Environments;
using RedisTopologies.Hosting.Publishing.Kubernetes;
using RedisTopologies.Hosting.Publishing.Omissions;

// The pipeline API is experimental, but it's the only way to extend 'aspire publish'.
#pragma warning disable ASPIREPIPELINES001, ASPIREPIPELINES004

namespace RedisTopologies.Hosting.Publishing;

/// <summary>
/// Defines the pipeline steps that publish an application without a compute environment. Each target's files are written to a separate
/// directory.
/// </summary>
internal static class PublishingSteps
{
    /// <summary>The configuration key that specifies which pipeline step to run.</summary>
    public const string StepSetting = "Pipeline:Step";

    /// <summary>The configuration key that <c>--publisher</c> sets.</summary>
    public const string PublisherSetting = "Publishing:Publisher";

    /// <summary>The publishing targets, keyed by publisher name. The name is also used for the target's output directory.</summary>
    private static readonly Dictionary<string, Target> Targets = new(StringComparer.OrdinalIgnoreCase)
    {
        ["compose"] = new(PublishingTargets.Compose, ComposeWriter.Write),
        ["kubernetes"] = new(PublishingTargets.Kubernetes, KubernetesWriter.Write),
    };

    /// <summary>Returns whether the AppHost is running only to generate the manifest for azd.</summary>
    public static bool IsWritingManifest(IDistributedApplicationBuilder builder) =>
        builder.Configuration[StepSetting] is "publish-manifest";

    /// <summary>Returns whether the application is published by Aspire compute environments rather than by this package.</summary>
    public static bool UsesEnvironments(IDistributedApplicationBuilder builder) => !GetActiveTargets(builder).Any();

    /// <summary>Registers the publishing steps. Call this method for each topology before adding the topology to the model.</summary>
    public static void Add(IDistributedApplicationBuilder builder, RedisTopologyResource topology)
    {
        AddApplicationSteps(topology, () => GetActiveTargets(builder).Select(name => new PipelineStep
        {
            Name = GetStepName(name),
            Action = context => RunAsync(context, name, Targets[name]),
            RequiredBySteps = [WellKnownPipelineSteps.Publish],
        }));
        AddApplicationSteps(topology, () => CreateIgnoreSteps(builder));
        if (builder.Resources.OfType<RedisTopologyResource>().Any())
        {
            return;
        }

        // Select the publisher's step explicitly. Otherwise, Aspire runs every step, including deploy and destroy.
        if (builder.Configuration[PublisherSetting] is { } publisher && Targets.ContainsKey(publisher))
        {
            builder.Configuration[StepSetting] ??= GetStepName(publisher);
        }

        builder.OnBeforeStart((starting, _) => AspireEnvironments.RejectManagedRedisAsync(starting));
        if (IsWritingManifest(builder))
        {
            builder.OnBeforeStart(AzureManifest.PrepareAsync);
        }
    }

    /// <summary>
    /// Registers pipeline steps that are needed once per application. Only the first topology in the model creates the steps.
    /// </summary>
    /// <remarks>
    /// Aspire calls the factory after the model is complete, so the factory also sees environments that were added after the topology.
    /// </remarks>
    public static void AddApplicationSteps(RedisTopologyResource topology, Func<IEnumerable<PipelineStep>> factory) =>
        topology.Annotations.Add(new PipelineStepAnnotation(context =>
            context.PipelineContext.Model.Resources.OfType<RedisTopologyResource>().First() == context.Resource ? factory() : []));

    /// <summary>
    /// Returns the targets that this package publishes. If the application has compute environments, a target is included only when it's
    /// requested by name and no environment has the same name.
    /// </summary>
    private static IEnumerable<string> GetActiveTargets(IDistributedApplicationBuilder builder)
    {
        var environments = ComputeEnvironments.GetAll(builder);
        return Targets.Keys.Where(name => environments.Count == 0
            || (builder.Configuration[StepSetting] == GetStepName(name) && environments.All(environment => environment.Name != name)));
    }

    /// <summary>Returns a step for each Docker Compose environment that keeps its .env files, with the passwords, out of Git.</summary>
    private static IEnumerable<PipelineStep> CreateIgnoreSteps(IDistributedApplicationBuilder builder)
    {
        var environments = ComputeEnvironments.GetAll(builder);
        return environments.Where(ComposeEnvironment.Matches).Select(environment => new PipelineStep
        {
            Name = $"ignore-secrets-{environment.Name}",
            Action = context =>
            {
                // Aspire gives each environment a subdirectory only if there are several.
                var output = context.Services.GetRequiredService<IPipelineOutputService>();
                IgnoreFile.Write(environments.Count > 1 ? output.GetOutputDirectory(environment) : output.GetOutputDirectory());
                return Task.CompletedTask;
            },
            RequiredBySteps = [WellKnownPipelineSteps.Publish],
        });
    }

    private static string GetStepName(string target) => $"publish-{target.ToLowerInvariant()}";

    private static async Task RunAsync(PipelineStepContext context, string name, Target target)
    {
        var log = new PublicationLog(context.Logger, target.Kind);
        ResourceOmissions.Report(context.Model, log);
        var application = await PublishedApplication.ReadAsync(context.Model, context.Services, log, context.CancellationToken)
            .ConfigureAwait(false);
        var names = new EnvironmentNames(context.Services);
        var configuration = context.Services.GetRequiredService<IConfiguration>();
        var output = context.Services.GetRequiredService<IPipelineOutputService>().GetOutputDirectory();
        var folder = Path.Combine(output, names.AddSuffix(name));
        application = target.Kind == PublishingTargets.Compose
            ? application with { Name = names.Application }
            : application with { Namespace = KubernetesNamespace.Choose(configuration, folder) };

        // Unlike 'aspire deploy', kubectl can't check who owns the objects that it replaces.
        if (target.Kind == PublishingTargets.Kubernetes && !names.IsProduction
            && (application.Namespace is null || application.Namespace == KubernetesNamespace.Read(Path.Combine(output, name))))
        {
            var error = "No Kubernetes files were written, because they could replace production's objects. "
                + $"Set {KubernetesNamespace.Key} to this environment's own namespace. If it's already deployed, use its current one.";

            // Fail only if the user evidently wants these files, because 'aspire publish' writes them for users of Compose too.
            if (Directory.Exists(folder) || configuration[StepSetting] == GetStepName(name))
            {
                throw new DistributedApplicationException($"{names.Environment}: {error}");
            }

            log.Warn(names.Environment, error);
            return;
        }

        OutputDirectory.Write(folder, target.Write(application, log), log);
        HostingLog.Published(context.Logger, folder);
    }

    private sealed record Target(
        PublishingTargets Kind, Func<PublishedApplication, PublicationLog, IReadOnlyDictionary<string, string>> Write);
}
