using Aspire.Hosting.Publishing;
using Microsoft.Extensions.Configuration;
using RedisTopologies.Hosting.Publishing.Application;

// Build options are experimental, but they're the only way to get an image's name and to choose its platform.
#pragma warning disable ASPIREPIPELINES003

namespace RedisTopologies.Hosting.Publishing.Deployment;

/// <summary>
/// Makes the images that Aspire builds available to the deployment target, and verifies that the RaftNode image exists if it's needed.
/// </summary>
internal sealed class DeploymentImages(DeploymentContext context, DeploymentTarget target)
{
    /// <summary>The number of image ID digits to use as the tag. This matches the short ID that docker prints.</summary>
    private const int TagLength = 12;

    private string Engine => context.Tools.Engine.Command;

    private string BuildRaftNode => "RaftNode has no public image. Build the image from a clone of the repository with "
        + $"'{Engine} build -f RaftNode/Dockerfile -t raftnode .'";

    private bool NeedsRegistry => target.Kind == PublishingTargets.Kubernetes;

    /// <summary>
    /// Returns the projects and Dockerfile resources that must be built because the configuration doesn't specify an existing image.
    /// </summary>
    public static IResource[] GetResourcesToBuild(DistributedApplicationModel model, IConfiguration configuration) =>
    [
        .. model.Resources.Where(resource => ServiceReader.IsService(resource) && ServiceReader.IsBuilt(resource)
            && configuration[ServiceReader.GetImageKey(resource)] is null),
    ];

    /// <summary>
    /// Throws if a required image won't be available to the deployment target. This check runs before any images are built.
    /// </summary>
    public async Task CheckAsync(PublishedApplication application)
    {
        if (NeedsRegistry && context.Settings.Registry is null
            && GetResourcesToBuild(context.Model, context.Configuration) is [var app, ..])
        {
            throw new DistributedApplicationException(
                $"{app.Name}: Kubernetes can't pull an image that exists only locally. Set {DeploymentSettings.RegistryKey} to a "
                + $"registry that the cluster can pull from, or set {ServiceReader.GetImageKey(app)} to an existing image.");
        }

        // Never pull the default RaftNode image name. A public image with that name would belong to a third party.
        foreach (var topology in application.Topologies.Where(one => one.Topology.Settings.Image is null))
        {
            if (NeedsRegistry
                || !(await context.Tools.TryAsync([Engine, "image", "inspect", topology.Seeds.Image]).ConfigureAwait(false)).Succeeded)
            {
                throw new DistributedApplicationException($"{topology.Topology.Name}: {BuildRaftNode}" + (NeedsRegistry
                    ? ", push it to a registry, and specify it with WithImage or the topology's Image and Tag settings."
                    : ", or specify another image with WithImage or the topology's Image and Tag settings."));
            }
        }
    }

    /// <summary>
    /// Makes Aspire build Arm images if they will run on a local Arm engine. Aspire's default is x64 on every machine, which needs
    /// emulation there. A platform that the AppHost sets with <c>WithContainerBuildOptions</c> still takes precedence.
    /// </summary>
    public async Task ChoosePlatformAsync()
    {
        // An app that copies files from another resource's image must have that image's platform, so it keeps the default.
        var apps = GetResourcesToBuild(context.Model, context.Configuration)
            .Where(app => !app.HasAnnotationOfType<ContainerFilesDestinationAnnotation>()).ToArray();
        if (NeedsRegistry || apps.Length == 0
            || await context.Tools.TryAsync(context.Tools.Engine.ArchitectureCommand).ConfigureAwait(false) is not { Output: "arm64" })
        {
            return;
        }

        foreach (var app in apps)
        {
            // Callbacks run in order. Aspire adds its default when it creates a project, and again after it adds a Dockerfile.
            var annotations = app.Annotations.ToList();
            var defaults = annotations.FindIndex(
                annotations.FindLastIndex(one => one is DockerfileBuildAnnotation) + 1,
                one => one is ContainerBuildOptionsCallbackAnnotation);
            app.Annotations.Insert(
                defaults + 1,
                new ContainerBuildOptionsCallbackAnnotation(options => options.TargetPlatform = ContainerTargetPlatform.LinuxArm64));
        }
    }

    /// <summary>
    /// Pushes each built image if the target requires a registry, and stores the image name in the <c>Images:NAME</c> setting.
    /// </summary>
    public async Task DeliverAsync()
    {
        foreach (var app in GetResourcesToBuild(context.Model, context.Configuration))
        {
            var image = await GetLocalNameAsync(app).ConfigureAwait(false);
            if (NeedsRegistry)
            {
                image = await PushAsync(image, $"{context.Settings.Registry}/{PublishedName.Normalize(app.Name)}").ConfigureAwait(false);
            }
            else if (target is ComposeTarget compose)
            {
                // Give each project its own image name. Otherwise, production would get staging's build when it's next started.
                var own = $"{PublishedName.Normalize($"{compose.ProjectName}-{app.Name}")}:latest";
                await context.Tools.RunAsync([Engine, "tag", image, own]).ConfigureAwait(false);
                image = own;
            }

            context.Configuration[ServiceReader.GetImageKey(app)] = image;
        }
    }

    /// <summary>Returns the local name of an image that Aspire built, taking <c>WithContainerBuildOptions</c> into account.</summary>
    private async Task<string> GetLocalNameAsync(IResource app)
    {
        if (app.HasAnnotationOfType<DockerfileBuildAnnotation>() && app.TryGetContainerImageName(out var image))
        {
            return image;
        }

        var options = new ContainerBuildOptionsCallbackContext(
            app, context.Services, context.Logger, context.CancellationToken, context.ExecutionContext);
        foreach (var annotation in app.Annotations.OfType<ContainerBuildOptionsCallbackAnnotation>())
        {
            await annotation.Callback(options).ConfigureAwait(false);
        }

        return $"{options.LocalImageName ?? app.Name}:{options.LocalImageTag ?? "latest"}";
    }

    /// <summary>Pushes an image, using its ID as the tag so that pods restart only when the image has changed.</summary>
    private async Task<string> PushAsync(string local, string repository)
    {
        var id = await context.Tools.RunAsync([Engine, "image", "inspect", "--format", "{{.Id}}", local]).ConfigureAwait(false);
        var remote = $"{repository}:{id[0].Split(':')[^1][..TagLength]}";
        await context.ReportAsync($"Pushing {remote}", async () =>
        {
            await context.Tools.RunAsync([Engine, "tag", local, remote]).ConfigureAwait(false);
            await context.Tools.RunAsync([Engine, "push", remote], context.Settings.Timeout).ConfigureAwait(false);
        }).ConfigureAwait(false);
        return remote;
    }
}
