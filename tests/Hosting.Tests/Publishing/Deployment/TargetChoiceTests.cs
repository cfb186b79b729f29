using System.Reflection;
using Aspire.Hosting.Pipelines;
using Aspire.Hosting.Publishing;
using Microsoft.Extensions.DependencyInjection;

#pragma warning disable ASPIREPIPELINES001

namespace Hosting.Tests.Publishing.Deployment;

/// <summary>Tests when <c>aspire deploy</c> deploys the topologies and how it selects the deployment target.</summary>
public sealed class TargetChoiceTests : DeploymentTest
{
    [Theory]
    [InlineData("deploy", "--Deployment:Target=", "No deployment target was chosen. Set Deployment:Target to compose or kubernetes")]
    [InlineData("destroy", "--Deployment:Target=", "No deployment target was chosen")]
    [InlineData("deploy", "--Deployment:Target=swarm", "'swarm' isn't a deployment target")]
    [InlineData("deploy", "--Deployment:Timeout=60", "Deployment:Timeout: '60' isn't a valid duration")]
    public async Task Without_valid_settings_nothing_is_built_or_run(string step, string setting, string expected)
    {
        Application += builder => AddProject(builder, "api");

        AssertContains(expected, await RunAsync(step, setting));
        Assert.Empty(Tools.Commands);
    }

    [Fact]
    public async Task The_prompt_names_the_context_and_is_shown_once()
    {
        var service = DispatchProxy.Create<IInteractionService, FakeInteractionService>();
        Application += builder =>
        {
            // Set the backchannel path only while the pipeline runs. Otherwise, the AppHost would wait for a real CLI to connect.
            Task SetCliPath(string? path) => Task.FromResult(builder.Configuration["ASPIRE_BACKCHANNEL_PATH"] = path);
            builder.Eventing.Subscribe<BeforePublishEvent>((_, _) => SetCliPath(string.Empty));
            builder.Eventing.Subscribe<AfterPublishEvent>((_, _) => SetCliPath(null));
            builder.Services.AddSingleton(service);
        };

        Assert.Empty(await DeployAsync());

        Assert.Equal(["Docker Compose", "Kubernetes, context 'current'"], ((FakeInteractionService)service).Options);
        Assert.Contains(Tools.Commands, command => command.StartsWith("kubectl --context=current apply", StringComparison.Ordinal));
    }

    [Fact]
    public async Task An_application_with_nothing_to_run_fails()
    {
        Application = builder => builder.AddRedisServer("cache").PublishAsConnectionString();

        AssertContains("nothing to deploy", await DeployAsync(Compose));
    }

    [Theory]
    [InlineData("publish")]
    [InlineData(null)]
    public async Task Other_commands_neither_deploy_nor_destroy(string? step)
    {
        // Stop the run as soon as the steps are known, because running all of them would contact the local container engine.
        Application += builder => builder.Pipeline.AddPipelineConfiguration(
            context => throw new DistributedApplicationException(string.Join(' ', context.Steps.Select(one => one.Name))));

        var steps = await RunAsync(step, Compose, "--yes=true");

        AssertContains("publish-compose", steps);
        Assert.DoesNotContain("redis-topologies", steps, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_apphost_with_its_own_deploy_step_needs_no_target()
    {
        Application += builder => builder.Pipeline.AddStep("mine", _ => Task.CompletedTask, requiredBy: WellKnownPipelineSteps.Deploy);

        Assert.Empty(await DeployAsync());
        Assert.Empty(Tools.Commands);
        AssertContains("skips the Redis topologies", Run.Log);

        Assert.Empty(await DeployAsync(Compose));
        Assert.NotEmpty(Tools.Started);
    }

    /// <summary>A fake interaction service that selects the last option in each prompt.</summary>
    public class FakeInteractionService : DispatchProxy
    {
        public List<string> Options { get; } = [];

        protected override object Invoke(MethodInfo? targetMethod, object?[]? args)
        {
            if (args?.OfType<InteractionInput>().SingleOrDefault() is not { Options: { } options } input)
            {
                return true;
            }

            Options.AddRange(options.Select(option => option.Value));
            input.Value = options[^1].Key;
            return Task.FromResult(InteractionResult.Ok(input));
        }
    }
}
