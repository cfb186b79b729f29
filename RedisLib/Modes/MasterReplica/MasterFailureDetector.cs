using RedisLib.Administration;
using RedisLib.Administration.Replication;
using RedisLib.Connections;

namespace RedisLib.Modes.MasterReplica;

/// <summary>
/// Distinguishes a master that has exited from one that is only busy or paused. Promoting a replica while the master is alive would create
/// two masters, and one of them would later lose acknowledged writes.
/// </summary>
internal static class MasterFailureDetector
{
    /// <summary>
    /// How long to keep querying an unresponsive master. It is long enough for most scripts, forks, and scheduling pauses to finish, and
    /// short enough for an operator to wait.
    /// </summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    /// <summary>The delay between role queries.</summary>
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>Polls the roles of all nodes until a master responds or the replicas' masters are confirmed to have exited.</summary>
    /// <exception cref="RedisAdministrationException">A master is unresponsive but may still be running.</exception>
    public static async Task<DataNodeReport[]> ReadRolesAsync(AdministeredNodes nodes, CancellationToken cancellationToken)
    {
        var deadline = new Deadline(TimeProvider.System, Timeout);
        while (true)
        {
            var reports = await nodes.ReadRolesAsync(cancellationToken).ConfigureAwait(false);
            ReplicationFormation.ThrowIfRetired(reports);
            if (Array.Exists(reports, report => report.Role?.Role == NodeRole.Master)
                || await FindUnresponsiveAsync(nodes, reports, deadline, cancellationToken).ConfigureAwait(false)
                    is not { } unresponsive)
            {
                return reports;
            }

            if (deadline.HasPassed)
            {
                throw new RedisAdministrationException(
                    $"The primary {unresponsive} has not responded for {Timeout.TotalSeconds:F0} s but may still be running. "
                    + "It could still accept writes, which would be lost if a replica were promoted. "
                    + "Resume or stop the primary, and then retry the failover. Last error: "
                    + $"{Array.Find(reports, report => report.Endpoint == unresponsive)?.Error ?? "none"}");
            }

            await Task.Delay(PollInterval, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Returns a master that doesn't report its role but whose port isn't confirmed closed, or null if there is none.</summary>
    private static async Task<RedisEndpoint?> FindUnresponsiveAsync(
        AdministeredNodes nodes, DataNodeReport[] reports, Deadline deadline, CancellationToken cancellationToken)
    {
        foreach (var master in reports.Select(report => report.Role?.Master).OfType<RedisEndpoint>().Distinct())
        {
            var hasResponded = Array.Exists(reports, report => report.Endpoint == master && report.Role is not null);
            if (!hasResponded && !await nodes.IsPortClosedAsync(master, deadline, cancellationToken).ConfigureAwait(false))
            {
                return master;
            }
        }

        return null;
    }
}
