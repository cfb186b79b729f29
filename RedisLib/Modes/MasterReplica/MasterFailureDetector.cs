using RedisLib.Administration;
using RedisLib.Administration.Replication;
using RedisLib.Connections;

namespace RedisLib.Modes.MasterReplica;

/// <summary>
/// Distinguishes a master that has ended from one that is only busy or paused. A replica that is promoted beside a master that lives makes
/// two of them, and the acknowledged writes of one are dropped when it is made to follow the other.
/// </summary>
internal static class MasterFailureDetector
{
    /// <summary>
    /// The time for which a silent master is asked again: most scripts, forks and scheduling pauses are over by then, and an operator still
    /// waits.
    /// </summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    /// <summary>The pause between two role queries.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    /// <summary>Asks all nodes for their roles until one is a master, or those that the replicas follow have certainly ended.</summary>
    /// <exception cref="RedisAdministrationException">A master is silent and has not ended.</exception>
    public static async Task<DataNodeReport[]> ReadRolesAsync(AdministeredNodes nodes, CancellationToken cancellationToken)
    {
        var deadline = new Deadline(TimeProvider.System, Timeout);
        while (true)
        {
            var reports = await nodes.ReadRolesAsync(cancellationToken).ConfigureAwait(false);
            ReplicationFormation.RefuseRetired(reports);
            if (Array.Exists(reports, report => report.Role?.Role == NodeRole.Master)
                || await FindSilentAsync(reports, deadline, cancellationToken).ConfigureAwait(false) is not { } silent)
            {
                return reports;
            }

            if (deadline.HasPassed)
            {
                throw new RedisAdministrationException(
                    $"The master {silent} has not answered for {Timeout.TotalSeconds:F0} s but has not ended, "
                    + "so it may still take writes, and a second master would "
                    + "lose them: let it go on, or end it, and then fail over. It said: "
                    + $"{Array.Find(reports, report => report.Endpoint == silent)?.Problem ?? "nothing"}");
            }

            await Task.Delay(Pause, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>A master of some replica that does not report its role and still holds its port; null when there is none.</summary>
    private static async Task<RedisEndpoint?> FindSilentAsync(
        DataNodeReport[] reports, Deadline deadline, CancellationToken cancellationToken)
    {
        foreach (var master in reports.Select(report => report.Role?.Master).OfType<RedisEndpoint>().Distinct())
        {
            var hasAnswered = Array.Exists(reports, report => report.Endpoint == master && report.Role is not null);
            if (!hasAnswered && !await PortProbe.IsClosedAsync(master, deadline, cancellationToken).ConfigureAwait(false))
            {
                return master;
            }
        }

        return null;
    }
}
