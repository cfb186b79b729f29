using System.Text.Json;
using Aspire.Hosting.Publishing;
using Microsoft.Extensions.Logging;
using RedisTopologies.Hosting.Dashboard.Commands;

namespace RedisTopologies.Hosting.Topologies.Registration.Handles;

/// <summary>
/// Copies the annotations of an <c>AddRedis</c> resource to its topology or to the nodes, according to <see cref="AnnotationRules"/>.
/// </summary>
internal sealed class AnnotationTransfer(
    RedisResource redis, RedisDefaults defaults, IResourceBuilder<RedisTopologyResource> topology, ILogger logger)
{
    private const int RedisPort = 6379;

    private DistributedApplicationExecutionContext Context => topology.ApplicationBuilder.ExecutionContext;

    /// <summary>Validates all annotations and then copies them to the topology or its nodes.</summary>
    /// <exception cref="DistributedApplicationException">An annotation has no equivalent on a topology.</exception>
    public async Task RunAsync(IReadOnlyList<IResourceAnnotation> annotations)
    {
        foreach (var annotation in annotations)
        {
            AnnotationRules.Check(redis, AnnotationRules.Find(annotation), Context);
        }

        CheckContainer();
        foreach (var annotation in annotations)
        {
            var rule = AnnotationRules.Find(annotation);
            if (rule.Target == AnnotationTarget.Topology)
            {
                await CopyToTopologyAsync(annotation).ConfigureAwait(false);
            }
            else if (rule.Target is AnnotationTarget.DataNodes or AnnotationTarget.ContainerNodes)
            {
                CopyToNodes(annotation, rule);
            }
        }
    }

    /// <summary>
    /// Rejects changes to the container's entrypoint or endpoint. These changes don't add an annotation, so they are checked separately.
    /// </summary>
    private void CheckContainer()
    {
        if (redis.Entrypoint != defaults.Entrypoint)
        {
            throw AnnotationRules.Unsupported(redis, "WithEntrypoint", "Use WithExecutable on the topology.");
        }

        var endpoint = redis.PrimaryEndpoint.EndpointAnnotation;
        if (endpoint is not { TargetPort: RedisPort, TargetHost: "localhost", IsExternal: false })
        {
            throw AnnotationRules.Unsupported(
                redis,
                "Changing the target or visibility of the tcp endpoint",
                "Use WithHostPort for the port, or WithAnnounceAddress on the topology to listen on another address.");
        }
    }

    private async Task CopyToTopologyAsync(IResourceAnnotation annotation)
    {
        var annotations = topology.Resource.Annotations;
        switch (annotation)
        {
            case ResourceCommandAnnotation { Name: ReplCommand.Name }:
                topology.WithRepl();
                break;
            case ResourceCommandAnnotation command:
                annotations.Remove(annotations.FirstOrDefault(own => (own as ResourceCommandAnnotation)?.Name == command.Name)!);
                annotations.Add(command);
                break;
            case ManifestPublishingCallbackAnnotation { Callback: { } callback } when Context.IsPublishMode:
                _ = await GetManifestTypeAsync(callback).ConfigureAwait(false) switch
                {
                    "container.v0" => topology.PublishAsContainer(),
                    "parameter.v0" => topology.PublishAsConnectionString(),
                    _ => topology.WithManifestPublishingCallback(callback),
                };
                break;
            default:
                annotations.Add(annotation);
                break;
        }
    }

    /// <summary>
    /// Runs a manifest callback and returns the resource type that it writes. This is the only way to distinguish Aspire's
    /// <c>PublishAsContainer</c> from <c>PublishAsConnectionString</c>.
    /// </summary>
    private async Task<string?> GetManifestTypeAsync(Func<ManifestPublishingContext, Task> callback)
    {
        var directory = Directory.CreateTempSubdirectory();
        using var buffer = new MemoryStream();
        var writer = new Utf8JsonWriter(buffer);
        try
        {
            writer.WriteStartObject();
            await callback(new ManifestPublishingContext(Context, Path.Combine(directory.FullName, "manifest.json"), writer))
                .ConfigureAwait(false);
            writer.WriteEndObject();
        }
        finally
        {
            await writer.DisposeAsync().ConfigureAwait(false);
            directory.Delete(recursive: true);
        }

        using var entry = JsonDocument.Parse(buffer.ToArray());
        return entry.RootElement.TryGetProperty("type", out var type) ? type.GetString() : null;
    }

    private void CopyToNodes(IResourceAnnotation annotation, AnnotationRule rule)
    {
        if (topology.Resource.NodesInModel is not { } nodes)
        {
            HostingLog.NotPublished(logger, redis.Name, rule.Methods);
            return;
        }

        if (rule.Target == AnnotationTarget.ContainerNodes && nodes.PlanRuntime().Decision is { IsContainer: false } decision)
        {
            throw new DistributedApplicationException(
                $"{redis.Name}: {rule.Methods} requires containers, but the nodes run as {decision.Reason}. "
                + "Remove the call, or use WithRuntime(RedisRuntime.Container) on the topology.");
        }

        nodes.Configure(node =>
        {
            if (annotation is ContainerNameAnnotation container)
            {
                node.WithAnnotation(new ContainerNameAnnotation { Name = container.Name + node.Resource.Name[redis.Name.Length..] });
            }
            else if (!node.Resource.IsSentinel || annotation is ContainerImagePullPolicyAnnotation)
            {
                node.Resource.Annotations.Add(annotation);
            }
        });
    }
}
