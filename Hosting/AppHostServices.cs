using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using RedisTopologies.Hosting.Dashboard;

namespace RedisTopologies.Hosting;

/// <summary>Holds the services of the AppHost that running topologies use.</summary>
internal sealed record AppHostServices(
    DistributedApplicationModel Model,
    DistributedApplicationExecutionContext Execution,
    ResourceNotificationService Notifications,
    ResourceCommandService Commands,
    ResourceLoggerService ResourceLoggers,
    ILoggerFactory Loggers,
    IConfiguration Configuration,
    IHostEnvironment Environment,
    IHostApplicationLifetime Lifetime,
    TimeProvider Time)
{
    /// <summary>Returns the current state of a resource, or null if it has none yet.</summary>
    public CustomResourceSnapshot? GetState(string resource) =>
        Notifications.TryGetCurrentState(resource, out var state) ? state.Snapshot : null;

    /// <summary>Creates a logger that writes to both the AppHost's log and the console log of a resource.</summary>
    public ILogger CreateLogger(IResource resource) =>
        new CompositeLogger(Loggers.CreateLogger(HostingLog.Category), ResourceLoggers.GetLogger(resource));
}
