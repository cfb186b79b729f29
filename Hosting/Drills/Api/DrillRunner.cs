using Microsoft.Extensions.DependencyInjection;
using RedisTopologies.Hosting.Drills;

namespace RedisTopologies;

/// <summary>Runs drills in a running application.</summary>
/// <remarks>In a test, use <c>TestTopology.DrillAsync</c> in the RedisTopologies.Testing package.</remarks>
public static class DrillRunner
{
    /// <summary>Takes the apps that use a Redis resource through its failures, and reports what doesn't recover.</summary>
    /// <remarks>
    /// The apps are restarted several times. If the drill needs a confirmation, it saves its question in
    /// <see cref="DrillOptions.AnswerFile"/> and is inconclusive.
    /// </remarks>
    /// <param name="services">The services of the running application.</param>
    /// <param name="name">The name of a Redis resource or topology that has fault injection.</param>
    /// <param name="configure">A callback that changes the options, after any that the AppHost passed to <c>WithDrill</c>.</param>
    /// <param name="cancellationToken">A token to cancel the drill. The apps are restored before the method throws.</param>
    /// <exception cref="DistributedApplicationException">The options are invalid, or a drill can't start now.</exception>
    public static async Task<DrillReport> RunAsync(
        IServiceProvider services, string name, Action<DrillOptions>? configure = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentException.ThrowIfNullOrEmpty(name);
        var slot = services.GetService<DrillSlots>()?.All.FirstOrDefault(one => one.Topology.Name == name)
            ?? throw new DistributedApplicationException(
                $"The application has no Redis resource '{name}' with fault injection. "
                + "Call WithFaultInjection(), and start the application.");
        var logger = slot.Topology.Services.CreateLogger(slot.Topology.Resource);
        var running = await slot.StartAsync(configure, logger, cancellationToken).ConfigureAwait(false);
        var report = await running.ConfigureAwait(false);
        cancellationToken.ThrowIfCancellationRequested();
        return report;
    }
}
