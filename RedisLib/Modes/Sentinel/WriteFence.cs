using System.Globalization;
using RedisLib.Administration;
using RedisLib.Connections;

namespace RedisLib.Modes.Sentinel;

/// <summary>
/// A fence around a master, which refuses all writes until it is disposed of, so that the replicas can catch up before one of them takes
/// over. The master is configured to require more replicas than there are (min-replicas-to-write), and refuses with NOREPLICAS, which tells
/// clients that nothing was applied. CLIENT PAUSE does not work: it also holds up the messages of sentinels, and they would take the master
/// for dead.
/// </summary>
internal sealed class WriteFence : IAsyncDisposable
{
    private const string Setting = "min-replicas-to-write";
    private const string LagSetting = "min-replicas-max-lag";

    /// <summary>More replicas than a master can have, and an unusual number, which identifies a forgotten fence.</summary>
    private const int ImpossibleReplicas = int.MaxValue;

    /// <summary>
    /// The time by which the last messages of a sentinel that has ended have reached the others: they hear each other within milliseconds.
    /// </summary>
    private static readonly TimeSpan LeaderSettlingTime = TimeSpan.FromSeconds(2);

    /// <summary>The server's default. A lag of 0 would switch the check off, and the fence with it.</summary>
    private const int EffectiveLagSeconds = 10;

    private readonly AdministeredNodes _nodes;
    private readonly Func<CancellationToken, Task<SentinelReport[]>> _readSentinels;
    private readonly RedisEndpoint _leader;
    private readonly RemainingFences _remaining;
    private readonly TimeSpan _timeout;
    private readonly string _before;
    private readonly string _lagBefore;
    private Deadline? _leaderSettling;

    private WriteFence(
        AdministeredNodes nodes,
        RedisEndpoint master,
        Func<CancellationToken, Task<SentinelReport[]>> readSentinels,
        RedisEndpoint leader,
        RemainingFences remaining,
        TimeSpan timeout,
        string before,
        string lagBefore)
    {
        _nodes = nodes;
        Master = master;
        _readSentinels = readSentinels;
        _leader = leader;
        _remaining = remaining;
        _timeout = timeout;
        _before = IsForgotten(before) ? "0" : before;
        _lagBefore = lagBefore;
    }

    /// <summary>The node that refuses writes.</summary>
    public RedisEndpoint Master { get; }

    /// <summary>
    /// Returns when the master takes no writes and every replica that follows it has all that it took. Disposing of the result lets
    /// it take writes again, as soon as it is certain that none of them is lost.
    /// </summary>
    /// <param name="nodes">The nodes.</param>
    /// <param name="master">The master.</param>
    /// <param name="readSentinels">Asks the sentinels for the master.</param>
    /// <param name="leader">The sentinel that is to promote another node.</param>
    /// <param name="remaining">The place of the fence when it cannot be removed in time.</param>
    /// <param name="timeout">The time for which disposing of the result waits until the fence may be removed.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <exception cref="RedisAdministrationException">The master refuses the setting, or no replica catches up.</exception>
    public static async Task<WriteFence> SetAsync(
        AdministeredNodes nodes,
        RedisEndpoint master,
        Func<CancellationToken, Task<SentinelReport[]>> readSentinels,
        RedisEndpoint leader,
        RemainingFences remaining,
        TimeSpan timeout,
        CancellationToken cancellationToken)
    {
        var before = await ReadAsync(nodes, master, Setting, cancellationToken).ConfigureAwait(false);
        var lagBefore = await ReadAsync(nodes, master, LagSetting, cancellationToken).ConfigureAwait(false);
        var fence = new WriteFence(nodes, master, readSentinels, leader, remaining, timeout, before, lagBefore);
        try
        {
            if (lagBefore == "0")
            {
                await nodes.RunAsync(master, RedisCommand.Create("CONFIG", "SET", LagSetting, EffectiveLagSeconds), cancellationToken)
                    .ConfigureAwait(false);
            }

            await nodes.RunAsync(master, RedisCommand.Create("CONFIG", "SET", Setting, ImpossibleReplicas), cancellationToken)
                .ConfigureAwait(false);
            await AdministeredNodes.UntilAsync(
                token => fence.CatchUpProblemAsync(token), AdministeredNodes.FailoverTimeout, $"failover from {master}", cancellationToken)
                .ConfigureAwait(false);
            return fence;
        }
        catch
        {
            await fence.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>
    /// Removes the fences of a process that ended in the middle of a failover: sentinels may have saved one to the configuration file
    /// of a server, which would refuse all writes when it is the master again.
    /// </summary>
    /// <exception cref="RedisAdministrationException">A node does not answer.</exception>
    public static async Task RemoveForgottenAsync(AdministeredNodes nodes, CancellationToken cancellationToken)
    {
        foreach (var node in nodes.DataNodes)
        {
            if (IsForgotten(await ReadAsync(nodes, node, Setting, cancellationToken).ConfigureAwait(false)))
            {
                await nodes.RunAsync(node, RedisCommand.Create("CONFIG", "SET", Setting, 0), cancellationToken).ConfigureAwait(false);
                await nodes.SaveConfigurationAsync(node, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        try
        {
            // Cancelling the wait does not stop the sentinels.
            await AdministeredNodes.UntilAsync(RemovalProblemAsync, _timeout, $"letting {Master} take writes again", CancellationToken.None)
                .ConfigureAwait(false);
            await RemoveAsync(CancellationToken.None).ConfigureAwait(false);
        }
        catch (RedisAdministrationException failure)
        {
            _nodes.Logger.WritesStayRefused(Master, failure.Message);
            _remaining.Add(this);
        }
    }

    /// <summary>Removes the fence later than planned, if that may be done now.</summary>
    /// <returns>Whether it is gone.</returns>
    public async Task<bool> TryRemoveAsync(CancellationToken cancellationToken)
    {
        try
        {
            if (await RemovalProblemAsync(cancellationToken).ConfigureAwait(false) is not null)
            {
                return false;
            }

            await RemoveAsync(cancellationToken).ConfigureAwait(false);
            _nodes.Logger.WritesAreTakenAgain(Master);
            return true;
        }
        catch (RedisAdministrationException)
        {
            // The remaining fence has been logged already.
            return false;
        }
    }

    private async Task RemoveAsync(CancellationToken cancellationToken)
    {
        await _nodes.RunAsync(Master, RedisCommand.Create("CONFIG", "SET", Setting, _before), cancellationToken).ConfigureAwait(false);
        if (_lagBefore == "0")
        {
            await _nodes.RunAsync(Master, RedisCommand.Create("CONFIG", "SET", LagSetting, _lagBefore), cancellationToken)
                .ConfigureAwait(false);
        }

        // Sentinels save a server's settings when they give it another role, the fence with them.
        await _nodes.SaveConfigurationAsync(Master, cancellationToken).ConfigureAwait(false);
    }

    private async Task<string?> RemovalProblemAsync(CancellationToken cancellationToken)
    {
        // The order matters: the reports of the others count only if they were made after the leader ended.
        var hasLeaderEnded = await HasLeaderEndedAsync(cancellationToken).ConfigureAwait(false);
        var sentinels = await _readSentinels(cancellationToken).ConfigureAwait(false);
        var roles = await _nodes.ReadRolesAsync(cancellationToken).ConfigureAwait(false);
        var role = Array.Find(roles, report => report.Endpoint == Master)?.Role;
        return SentinelFailover.MayTakeWritesAgain(Master, role, sentinels, _leader, hasLeaderEnded)
            ? null
            : "it has perhaps been replaced and has not said that it is a replica";
    }

    private async Task<bool> HasLeaderEndedAsync(CancellationToken cancellationToken)
    {
        var limit = new Deadline(TimeProvider.System, AdministeredNodes.AnswerTimeout);
        if (!await PortProbe.IsClosedAsync(_leader, limit, cancellationToken).ConfigureAwait(false))
        {
            _leaderSettling = null;
            return false;
        }

        _leaderSettling ??= new Deadline(TimeProvider.System, LeaderSettlingTime);
        return _leaderSettling.Value.HasPassed;
    }

    private static bool IsForgotten(string value) => value == ImpossibleReplicas.ToString(CultureInfo.InvariantCulture);

    private static async Task<string> ReadAsync(
        AdministeredNodes nodes, RedisEndpoint node, string setting, CancellationToken cancellationToken)
    {
        var reply = await nodes.RunAsync(node, RedisCommand.Create("CONFIG", "GET", setting), cancellationToken).ConfigureAwait(false);
        return reply.AsMap().TryGetValue(setting, out var value)
            ? value.AsString()
            : throw new RedisAdministrationException($"{node} has no setting {setting}: it needs Redis 5 or newer, or Valkey.");
    }

    private async Task<string?> CatchUpProblemAsync(CancellationToken cancellationToken)
    {
        var roles = await _nodes.ReadRolesAsync(cancellationToken).ConfigureAwait(false);
        var taken = Array.Find(roles, report => report.Endpoint == Master)?.Role?.Offset;
        var followers =
            roles.Where(report => report.Role is { Role: NodeRole.Replica, IsLinkUp: true } role && role.Master == Master).ToList();
        return taken is null ? $"{Master} does not answer"
            : followers.Count == 0 ? $"no replica is in sync with {Master}"
            : followers.Find(report => report.Role!.Offset < taken) is { } late ? $"{late.Endpoint} has not caught up with {Master}"
            : null;
    }
}
