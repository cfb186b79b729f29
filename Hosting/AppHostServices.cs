using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace RedisTopologies.Hosting;

/// <summary>Holds the services of the AppHost that running topologies use.</summary>
internal sealed record AppHostServices(
    DistributedApplicationModel Model,
    DistributedApplicationExecutionContext Execution,
    ResourceNotificationService Notifications,
    ResourceCommandService Commands,
    ResourceLoggerService ResourceLoggers,
    ILoggerFactory Loggers,
    IServiceProvider Provider,
    IConfiguration Configuration,
    IHostEnvironment Environment,
    IHostApplicationLifetime Lifetime,
    TimeProvider Time)
{
    /// <summary>Gets the health check service. It's resolved on demand, because the topologies' checks depend on this object.</summary>
    public HealthCheckService HealthChecks => Provider.GetRequiredService<HealthCheckService>();

    public OperationLeases Leases { get; } = new();

    /// <summary>Returns the current state of a resource, or null if it has none yet.</summary>
    public CustomResourceSnapshot? GetState(string resource) =>
        Notifications.TryGetCurrentState(resource, out var state) ? state.Snapshot : null;

    /// <summary>Returns the names of the resources that a resource refers to in its variables, arguments or relationships.</summary>
    /// <remarks>Names are returned because a reference can point to a placeholder that has the name of a topology or node.</remarks>
    public async Task<IReadOnlySet<string>> GetReferencesAsync(IResource resource, CancellationToken cancellationToken)
    {
        // Aspire has already evaluated the variables and arguments of a resource that it starts, so this uses the cached values.
        var options = new ResourceDependencyDiscoveryOptions
        {
            DiscoveryMode = ResourceDependencyDiscoveryMode.DirectOnly,
            CacheAnnotationCallbackResults = true,
        };
        var dependencies = await resource.GetResourceDependenciesAsync(Execution, options, cancellationToken).ConfigureAwait(false);
        return dependencies.Concat(resource.Annotations.OfType<ResourceRelationshipAnnotation>().Select(one => one.Resource))
            .Select(one => one.Name).ToHashSet(StringComparer.Ordinal);
    }

    /// <summary>Creates a logger that writes to both the AppHost's log and the console log of a resource.</summary>
    public ILogger CreateLogger(IResource resource) =>
        new CompositeLogger(Loggers.CreateLogger(HostingLog.Category), ResourceLoggers.GetLogger(resource));
}
