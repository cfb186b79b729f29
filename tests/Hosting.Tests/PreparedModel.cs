using Aspire.Hosting.Lifecycle;
using Microsoft.Extensions.DependencyInjection;
using RedisTopologies.Hosting.Control;
using RedisTopologies.Hosting.Planning;

namespace Hosting.Tests;

/// <summary>Runs an application's pre-start steps without starting the orchestrator.</summary>
internal static class PreparedModel
{
    public static async Task<DistributedApplication> PrepareAsync(this IDistributedApplicationBuilder builder)
    {
        var application = builder.Build();
        foreach (var subscriber in application.Services.GetServices<IDistributedApplicationEventingSubscriber>()
            .Where(subscriber => subscriber.GetType().Assembly == typeof(RedisTopologyResource).Assembly))
        {
            await subscriber.SubscribeAsync(builder.Eventing, builder.ExecutionContext, CancellationToken.None);
        }

        var model = application.Services.GetRequiredService<DistributedApplicationModel>();
        await builder.Eventing.PublishAsync(new BeforeStartEvent(application.Services, model));
        return application;
    }

    /// <summary>Creates the topology's nodes unless they exist, and returns the topology plan.</summary>
    public static TopologyPlan CreatePlan(this RedisTopologyResource topology) => topology.ReadNodesEarly()!.Create();

    public static RunningTopology Running(this IServiceProvider services, string topology) =>
        services.GetRequiredService<RunningTopologies>()[topology];

    /// <summary>Runs the resource's environment callbacks and returns the variables without resolving their values.</summary>
    public static async Task<Dictionary<string, object>> VariablesAsync(
        this IResource resource, DistributedApplicationExecutionContext mode)
    {
        var context = new EnvironmentCallbackContext(mode, resource);
        foreach (var annotation in resource.Annotations.OfType<EnvironmentCallbackAnnotation>())
        {
            await annotation.Callback(context);
        }

        return context.EnvironmentVariables;
    }

    /// <summary>Resolves an environment variable to the value that a local process would receive.</summary>
    public static async Task<string?> ValueAsync(this Dictionary<string, object> variables, string name) =>
        variables[name] as string ?? await ((IValueProvider)variables[name]).GetValueAsync().AsTask().WaitAsync(TimeSpan.FromSeconds(30));
}
