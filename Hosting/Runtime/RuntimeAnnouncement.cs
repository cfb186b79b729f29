using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace RedisTopologies.Hosting.Runtime;

/// <summary>Logs whether the nodes of each topology run as containers or processes.</summary>
/// <remarks>
/// Topologies with the same decision share one line in the AppHost log. Each topology also gets a line in its console log.
/// </remarks>
internal static class RuntimeAnnouncement
{
    /// <summary>
    /// Registers the startup callback that logs the runtime of all topologies. Only the call for the first topology has an effect.
    /// </summary>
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
