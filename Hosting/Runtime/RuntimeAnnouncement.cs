using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace RedisTopologies.Hosting.Runtime;

/// <summary>
/// Logs the runtime of the nodes: in the AppHost's log one line for all topologies with the same decision, and one in each topology's
/// console log.
/// </summary>
internal static class RuntimeAnnouncement
{
    /// <summary>Called for each topology; the first one arranges it for all.</summary>
    public static void AddOnce(IDistributedApplicationBuilder builder)
    {
        if (!builder.Resources.OfType<RedisTopologyResource>().Any())
        {
            builder.OnBeforeStart((starting, _) =>
            {
                Tell(starting);
                return Task.CompletedTask;
            });
        }
    }

    private static void Tell(BeforeStartEvent starting)
    {
        var logger = starting.Services.GetRequiredService<ILoggerFactory>().CreateLogger(HostingLog.Category);
        var loggers = starting.Services.GetRequiredService<ResourceLoggerService>();
        foreach (var alike in starting.Model.Resources.OfType<RedisTopologyResource>()
            .Where(topology => topology.Plan is not null)
            .GroupBy(topology => topology.Plan!.Decision))
        {
            Action<ILogger, string, string> log = alike.Key.Problem is null ? HostingLog.RuntimeDecided : HostingLog.RuntimeMissing;
            log(logger, string.Join(", ", alike.Select(topology => topology.Name)), alike.Key.Reason);
            foreach (var topology in alike)
            {
                log(loggers.GetLogger(topology), topology.Name, alike.Key.Reason);
            }
        }
    }
}
