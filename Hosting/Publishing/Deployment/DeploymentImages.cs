using Microsoft.Extensions.Configuration;
using RedisTopologies.Hosting.Publishing.Application;

namespace RedisTopologies.Hosting.Publishing.Deployment;

/// <summary>Makes the images that Aspire builds available to the target, and checks for the one that it can't build.</summary>
internal sealed class DeploymentImages(DeploymentContext context, DeploymentTarget target)
{
    /// <summary>The number of digits of an image's ID that form its tag, as many as docker prints.</summary>
    private const int TagLength = 12;

    private const string BuildRaftNode = "RaftNode has no public image. Build one in a clone of its repository with "
        + "'docker build -f RaftNode/Dockerfile -t raftnode .'";

    private bool NeedsRegistry => target.Kind == PublishingTargets.Kubernetes;

    /// <summary>Returns the projects and Dockerfile resources for which the configuration doesn't name an existing image.</summary>
    public static IResource[] ToBuild(DistributedApplicationModel model, IConfiguration configuration) =>
    [
        .. model.Resources.Where(resource => ProgramReader.IsProgram(resource) && ProgramReader.IsBuilt(resource)
            && configuration[ProgramReader.ImageSettingOf(resource)] is null),
    ];

    /// <summary>Fails before anything is built if the target would be missing an image.</summary>
    public async Task CheckAsync(PublishedApplication application)
    {
        if (NeedsRegistry && context.Settings.Registry is null && ToBuild(context.Model, context.Configuration) is [var app, ..])
        {
            throw new DistributedApplicationException(
                $"{app.Name}: Kubernetes can't use an image that is only on this machine. Set {DeploymentSettings.RegistryKey} to a "
                + $"registry that the cluster can pull from, or set {ProgramReader.ImageSettingOf(app)} to an image in one.");
        }

        // The default name must never be pulled: a public image with that name would belong to a third party.
        foreach (var topology in application.Topologies.Where(one => one.Topology.Settings.Image is null))
        {
            if (NeedsRegistry
                || !(await context.Tools.TryAsync(["docker", "image", "inspect", topology.Seeds.Image]).ConfigureAwait(false)).Succeeded)
            {
                throw new DistributedApplicationException($"{topology.Topology.Name}: {BuildRaftNode}" + (NeedsRegistry
                    ? ", push it to a registry, and name it with WithImage or the topology's Image and Tag settings."
                    : ", or name another image with WithImage or the topology's Image and Tag settings."));
            }
        }
    }

    /// <summary>Sets <c>Images:NAME</c> for each built image, after pushing it if the target needs a registry.</summary>
    public async Task DeliverAsync()
    {
        foreach (var app in ToBuild(context.Model, context.Configuration))
        {
            var image = await LocalNameOfAsync(app).ConfigureAwait(false);
            if (NeedsRegistry)
            {
                image = await PushAsync(image, $"{context.Settings.Registry}/{PublishedName.Of(app.Name)}").ConfigureAwait(false);
            }

            context.Configuration[ProgramReader.ImageSettingOf(app)] = image;
        }
    }

    /// <summary>Returns the name under which Aspire has built an image, which <c>WithContainerBuildOptions</c> can change.</summary>
    private async Task<string> LocalNameOfAsync(IResource app)
    {
        if (app.HasAnnotationOfType<DockerfileBuildAnnotation>() && app.TryGetContainerImageName(out var image))
        {
            return image;
        }

#pragma warning disable ASPIREPIPELINES003 // Build options are experimental.
        var options = new ContainerBuildOptionsCallbackContext(
            app, context.Services, context.Logger, context.CancellationToken, context.ExecutionContext);
        foreach (var annotation in app.Annotations.OfType<ContainerBuildOptionsCallbackAnnotation>())
        {
            await annotation.Callback(options).ConfigureAwait(false);
        }

        return $"{options.LocalImageName ?? app.Name}:{options.LocalImageTag ?? "latest"}";
#pragma warning restore ASPIREPIPELINES003
    }

    /// <summary>Pushes an image with its ID as the tag, so that pods restart exactly when the image has changed.</summary>
    private async Task<string> PushAsync(string local, string repository)
    {
        var id = await context.Tools.RunAsync(["docker", "image", "inspect", "--format", "{{.Id}}", local]).ConfigureAwait(false);
        var remote = $"{repository}:{id[0].Split(':')[^1][..TagLength]}";
        await context.ReportAsync($"Pushing {remote}", async () =>
        {
            await context.Tools.RunAsync(["docker", "tag", local, remote]).ConfigureAwait(false);
            await context.Tools.RunAsync(["docker", "push", remote], context.Settings.Timeout).ConfigureAwait(false);
        }).ConfigureAwait(false);
        return remote;
    }
}
