using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace RedisTopologies.Hosting.Runtime;

/// <summary>Logs whether the nodes of each topology run as containers or processes.</summary>
/// <remarks>
/// Topologies with the same decision share one line in the AppHost log. Each topology also gets a line in its console log.
/// </remarks>
internal static class RuntimeDecisionLog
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
                Write(starting);
                return Task.CompletedTask;
            });
        }
    }

    private static void Write(BeforeStartEvent starting)
    {
        var logger = starting.Services.GetRequiredService<ILoggerFactory>().CreateLogger(HostingLog.Category);
        var loggers = starting.Services.GetRequiredService<ResourceLoggerService>();
        foreach (var grouping in starting.Model.Resources.OfType<RedisTopologyResource>()
            .Where(topology => topology.Plan is not null)
            .GroupBy(topology => topology.Plan!.Decision))
        {
            Action<ILogger, string, string> log = grouping.Key.Error is null ? HostingLog.RuntimeDecided : HostingLog.RuntimeMissing;
            log(logger, string.Join(", ", grouping.Select(topology => topology.Name)), grouping.Key.Reason);
            foreach (var topology in grouping)
            {
                log(loggers.GetLogger(topology), topology.Name, grouping.Key.Reason);
            }
        }
    }
}
