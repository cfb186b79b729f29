using Aspire.Hosting.Pipelines;
using Microsoft.Extensions.DependencyInjection;
using RedisTopologies.Hosting.Publishing.Azure;
using RedisTopologies.Hosting.Publishing.Compose;
using RedisTopologies.Hosting.Publishing.Kubernetes;
using RedisTopologies.Hosting.Publishing.Omissions;

// Aspire offers no other way to take part in 'aspire publish'. All that is subject to change there stands in this file.
#pragma warning disable ASPIREPIPELINES001, ASPIREPIPELINES004

namespace RedisTopologies.Hosting.Publishing;

/// <summary>Writes the files of an application when it is published, a folder for each target.</summary>
internal static class PublishingSteps
{
    /// <summary>The targets by the names of their folders, which are also those of their publishers.</summary>
    private static readonly Dictionary<string, Target> Targets = new(StringComparer.OrdinalIgnoreCase)
    {
        ["compose"] = new(PublishingTargets.Compose, ComposeWriter.Write),
        ["kubernetes"] = new(PublishingTargets.Kubernetes, KubernetesWriter.Write),
    };

    /// <summary>Whether azd's manifest is written, and nothing else.</summary>
    public static bool WriteManifest(IDistributedApplicationBuilder builder) =>
        builder.Configuration["Pipeline:Step"] is "publish-manifest";

    /// <summary>Called for each topology; the first one arranges it for all.</summary>
    public static void AddOnce(IDistributedApplicationBuilder builder)
    {
        if (builder.Resources.OfType<RedisTopologyResource>().Any())
        {
            return;
        }

        foreach (var (name, target) in Targets)
        {
            builder.Pipeline.AddStep(StepOf(name), context => RunAsync(context, name, target), requiredBy: WellKnownPipelineSteps.Publish);
        }

        // Without a step Aspire takes all of its steps, and those that deploy and destroy are among them.
        if (builder.Configuration["Publishing:Publisher"] is { } publisher && Targets.ContainsKey(publisher))
        {
            builder.Configuration["Pipeline:Step"] ??= StepOf(publisher);
        }

        builder.OnBeforeStart((starting, _) => ExistingServers.PrepareAsync(starting));
        builder.OnBeforeStart((starting, _) => AspireEnvironments.RejectManagedRedisAsync(starting));
        if (WriteManifest(builder))
        {
            builder.OnBeforeStart(AzureManifest.PrepareAsync);
        }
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
