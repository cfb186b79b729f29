using Aspire.Hosting.Pipelines;
using Microsoft.Extensions.DependencyInjection;
using RedisTopologies.Hosting.Publishing.Azure;
using RedisTopologies.Hosting.Publishing.Compose;
using RedisTopologies.Hosting.Publishing.Environments;
using RedisTopologies.Hosting.Publishing.Kubernetes;
using RedisTopologies.Hosting.Publishing.Omissions;

// The pipeline API is experimental, but it's the only way to take part in 'aspire publish'.
#pragma warning disable ASPIREPIPELINES001, ASPIREPIPELINES004

namespace RedisTopologies.Hosting.Publishing;

/// <summary>Writes the files of an application that has no compute environment, in one folder for each target.</summary>
internal static class PublishingSteps
{
    /// <summary>The setting that names the pipeline step to run.</summary>
    public const string StepSetting = "Pipeline:Step";

    /// <summary>The targets by the names of their folders, which are also those of their publishers.</summary>
    private static readonly Dictionary<string, Target> Targets = new(StringComparer.OrdinalIgnoreCase)
    {
        ["compose"] = new(PublishingTargets.Compose, ComposeWriter.Write),
        ["kubernetes"] = new(PublishingTargets.Kubernetes, KubernetesWriter.Write),
    };

    /// <summary>Whether azd's manifest is written, and nothing else.</summary>
    public static bool WriteManifest(IDistributedApplicationBuilder builder) => builder.Configuration[StepSetting] is "publish-manifest";

    /// <summary>Whether compute environments publish the application, rather than the writers of this package.</summary>
    public static bool UsesEnvironments(IDistributedApplicationBuilder builder) => !ActiveTargets(builder).Any();

    /// <summary>Registers the steps. Call this for each topology, before it's added to the model.</summary>
    public static void Add(IDistributedApplicationBuilder builder, RedisTopologyResource topology)
    {
        AddApplicationSteps(topology, () => ActiveTargets(builder).Select(name => new PipelineStep
        {
            Name = StepOf(name),
            Action = context => RunAsync(context, name, Targets[name]),
            RequiredBySteps = [WellKnownPipelineSteps.Publish],
        }));
        if (builder.Resources.OfType<RedisTopologyResource>().Any())
        {
            return;
        }

        // Without a step, Aspire runs every step, including the ones that deploy and destroy.
        if (builder.Configuration["Publishing:Publisher"] is { } publisher && Targets.ContainsKey(publisher))
        {
            builder.Configuration[StepSetting] ??= StepOf(publisher);
        }

        builder.OnBeforeStart((starting, _) => AspireEnvironments.RejectManagedRedisAsync(starting));
        if (WriteManifest(builder))
        {
            builder.OnBeforeStart(AzureManifest.PrepareAsync);
        }
    }

    /// <summary>
    /// Adds steps that exist once per application: only the first topology in the model creates them. Aspire calls the factory when the
    /// model is complete, so it sees environments that are added after the topology.
    /// </summary>
    public static void AddApplicationSteps(RedisTopologyResource topology, Func<IEnumerable<PipelineStep>> factory) =>
        topology.Annotations.Add(new PipelineStepAnnotation(context =>
            context.PipelineContext.Model.Resources.OfType<RedisTopologyResource>().First() == context.Resource ? factory() : []));

    /// <summary>
    /// With compute environments, a writer runs only if it's requested by name. An environment with that name owns the step instead.
    /// </summary>
    private static IEnumerable<string> ActiveTargets(IDistributedApplicationBuilder builder)
    {
        var environments = ComputeEnvironments.Of(builder);
        return Targets.Keys.Where(name => environments.Count == 0
            || (builder.Configuration[StepSetting] == StepOf(name) && environments.All(environment => environment.Name != name)));
    }

    private static string StepOf(string target) => $"publish-{target.ToLowerInvariant()}";

    private static async Task RunAsync(PipelineStepContext context, string name, Target target)
    {
        var log = new PublicationLog(context.Logger, target.Kind);
        ResourceOmissions.Report(context.Model, log);
        var application = await PublishedApplication.ReadAsync(context.Model, context.Services, log, context.CancellationToken)
            .ConfigureAwait(false);
        var folder = Path.Combine(context.Services.GetRequiredService<IPipelineOutputService>().GetOutputDirectory(), name);
        PublishedFolder.Write(folder, target.Write(application, log), log);
        HostingLog.Published(context.Logger, folder);
    }

    private sealed record Target(
        PublishingTargets Kind, Func<PublishedApplication, PublicationLog, IReadOnlyDictionary<string, string>> Write);
}
