using System.Globalization;
using Aspire.Hosting.Pipelines;

#pragma warning disable ASPIREPIPELINES001

namespace Hosting.Tests.Publishing.Environments;

/// <summary>A fake compute environment that records what it would publish. Host names have the form <c>NAME-service</c>.</summary>
internal class StandInEnvironment : Resource, IComputeEnvironmentResource
{
    public StandInEnvironment(string name)
        : base(name) => base.Annotations.Add(new PipelineStepAnnotation(_ => new PipelineStep
        {
            Name = $"publish-{name}",
            Action = PublishAsync,
            RequiredBySteps = [WellKnownPipelineSteps.Publish, WellKnownPipelineSteps.Deploy],
        }));

    /// <summary>Gets the published resources, keyed by name.</summary>
    public Dictionary<string, Workload> Workloads { get; } = new(StringComparer.Ordinal);

    private static string Resolve(object value) => value switch
    {
        ParameterResource parameter => $"<{parameter.Name}>",
        ConnectionStringReference reference => Resolve(reference.Resource),
        IResourceWithConnectionString resource => Resolve(resource.ConnectionStringExpression),
        ReferenceExpression expression =>
            string.Format(CultureInfo.InvariantCulture, expression.Format, [.. expression.ValueProviders.Select(Resolve)]),
        EndpointReferenceExpression { Endpoint: var endpoint } part => part.Property switch
        {
            EndpointProperty.Host => $"{endpoint.Resource.Name}-service",
            EndpointProperty.Port => $"{endpoint.TargetPort}",
            _ => $"{endpoint.Resource.Name}-service:{endpoint.TargetPort}",
        },
        _ => (string)value,
    };

    private async Task PublishAsync(PipelineStepContext step)
    {
        foreach (var resource in step.Model.GetComputeResources().Where(resource => resource.GetComputeEnvironment() == this))
        {
            var variables = new EnvironmentCallbackContext(step.ExecutionContext, resource);
            foreach (var annotation in resource.Annotations.OfType<EnvironmentCallbackAnnotation>())
            {
                await annotation.Callback(variables);
            }

            var arguments = new CommandLineArgsCallbackContext([], resource) { ExecutionContext = step.ExecutionContext };
            foreach (var annotation in resource.Annotations.OfType<CommandLineArgsCallbackAnnotation>())
            {
                await annotation.Callback(arguments);
            }

            Workloads.Add(resource.Name, new(
                resource,
                variables.EnvironmentVariables.ToDictionary(one => one.Key, one => Resolve(one.Value), StringComparer.Ordinal),
                [.. arguments.Args.Select(Resolve)]));
        }
    }
}

internal sealed record Workload(IResource Resource, Dictionary<string, string> Variables, string[] Arguments)
{
    public IEnumerable<string> Waits => Resource.Annotations.OfType<WaitAnnotation>().Select(wait => wait.Resource.Name);
}
