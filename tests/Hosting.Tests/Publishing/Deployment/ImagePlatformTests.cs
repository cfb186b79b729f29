using Aspire.Hosting.Publishing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;

#pragma warning disable ASPIREPIPELINES001, ASPIREPIPELINES003

namespace Hosting.Tests.Publishing.Deployment;

/// <summary>Tests which platform <c>aspire deploy</c> builds images for.</summary>
public sealed class ImagePlatformTests : DeploymentTest
{
    private const string Project = "../../ApiService/ApiService.csproj";

    [Theory]
    [InlineData(Compose, "docker", "arm64", "converted dockerfile project")]
    [InlineData(Compose, "podman", "arm64", "converted dockerfile project")]
    [InlineData(Compose, "docker", "amd64", "")]
    [InlineData(Kubernetes, "docker", "arm64", "")]
    public async Task Images_are_built_for_a_local_Arm_engine_unless_the_AppHost_chooses_a_platform(
        string target, string engine, string architecture, string armImages)
    {
        Tools.Engine = engine;
        Tools.Replies[engine == "docker" ? "{{.Server.Arch}}" : "{{.Host.Arch}}"] = FakeTools.Success(architecture);
        Application += builder =>
        {
            builder.AddProject("project", Project, launchProfileName: null);
            builder.AddProject("converted", Project, launchProfileName: null).PublishAsDockerFile();
            builder.AddDockerfile("dockerfile", "../../ApiService");
            builder.AddProject("chosen", Project, launchProfileName: null)
                .WithContainerBuildOptions(options => options.TargetPlatform = ContainerTargetPlatform.LinuxAmd64);

            // Before it builds a Dockerfile, Aspire would contact the machine's real container engine.
            builder.Pipeline.AddPipelineConfiguration(context =>
            {
                context.Steps.ToList().ForEach(step => step.DependsOnSteps.Remove("check-container-runtime"));
                return Task.CompletedTask;
            });
        };

        Assert.Empty(await DeployAsync(target, "--Deployment:Registry=registry.example"));

        var platforms = await Task.WhenAll(Tools.Built.Select(async app => (app.Name, Platform: await GetPlatformAsync(app))));
        Assert.Equal(4, platforms.Length);
        var names = platforms.Where(app => app.Platform == ContainerTargetPlatform.LinuxArm64).Select(app => app.Name);
        Assert.Equal(armImages, string.Join(' ', names.Order(StringComparer.Ordinal)));
    }

    /// <summary>Runs the build option callbacks of a resource in order, as Aspire's image builder does.</summary>
    private static async Task<ContainerTargetPlatform?> GetPlatformAsync(IResource app)
    {
        await using var services = new ServiceCollection().BuildServiceProvider();
        var options = new ContainerBuildOptionsCallbackContext(
            app, services, NullLogger.Instance, CancellationToken.None, new(DistributedApplicationOperation.Publish));
        foreach (var annotation in app.Annotations.OfType<ContainerBuildOptionsCallbackAnnotation>())
        {
            await annotation.Callback(options);
        }

        return options.TargetPlatform;
    }
}
