using RedisLib.Administration;

namespace RedisLib.Modes.Sentinel;

/// <summary>Sends the hello messages with which sentinels discover each other and learn of a new master.</summary>
/// <remarks>
/// A message is <c>ip,port,run_id,current_epoch,name,master_ip,master_port,config_epoch</c>. The receiver adds the sender to its peers, and
/// adopts the master if the configuration epoch is higher than its own.
/// </remarks>
internal sealed class SentinelHello(TopologySpecification specification, AdministeredNodes nodes)
{
    /// <summary>
    /// The amount by which an announcement raises the epoch. Sentinels don't report their current epoch, which each failed election has
    /// increased by one.
    /// </summary>
    private const int EpochStep = 1000;

    /// <summary>Introduces the sentinels that haven't discovered each other, which would otherwise take two seconds.</summary>
    public async Task IntroduceAsync(IReadOnlyList<SentinelReport> reports, CancellationToken cancellationToken)
    {
        var watching = reports.Where(report => report.Master is not null).ToList();
        foreach (var receiver in watching.Where(report => report.Sentinels.Count < watching.Count - 1))
        {
            var known = receiver.Sentinels.Select(peer => peer.Endpoint).Append(receiver.Endpoint);
            foreach (var sender in watching.Select(report => report.Endpoint).Except(known))
            {
                var id = await nodes.TrySendAsync(sender, RedisCommand.Create("SENTINEL", "MYID"), cancellationToken).ConfigureAwait(false);
                if (id is { } reply)
                {
                    var hello = new Hello(receiver.Master!.Endpoint, CurrentEpoch: 0, ConfigEpoch: 0);
                    await SendAsync(receiver, sender, reply.AsString(), hello, cancellationToken).ConfigureAwait(false);
                }
            }
        }
    }

    /// <summary>Makes sentinels switch to a new master, which also ends their failovers. Unresponsive sentinels are skipped.</summary>
    /// <remarks>
    /// The announcement can be delayed until the sentinels have replaced the master. This method therefore first raises their current
    /// epoch, so that any later election outranks the announcement, and then checks that no earlier one has replaced the master.
    /// </remarks>
    /// <param name="master">The new master.</param>
    /// <param name="reports">The reports from all sentinels, which show that the master hasn't been replaced.</param>
    /// <param name="isOutdated">Selects the sentinels to notify.</param>
    /// <returns><see langword="false"/> if nothing was announced, because no sentinel responded or another failover began.</returns>
    public async Task<bool> AnnounceAsync(
        RedisEndpoint master, IReadOnlyList<SentinelReport> reports, Func<SentinelReport, bool> isOutdated)
    {
        var outdated = reports.Where(report => report.Master is not null && isOutdated(report)).Select(one => one.Endpoint).ToList();
        if (outdated.Count == 0)
        {
            return true;
        }

        var knownEpoch = reports.Max(report => report.Master?.ConfigEpoch ?? 0);
        var hello = new Hello(master, CurrentEpoch: knownEpoch + EpochStep, ConfigEpoch: 0);
        await Task.WhenAll(reports.Where(one => one.Sentinels.Count > 0).Select(one => SendAsPeerAsync(one, hello))).ConfigureAwait(false);

        var latest = await new SentinelSteps(specification, nodes).ReadAsync(CancellationToken.None).ConfigureAwait(false);
        if (SentinelFailover.IsOvertaken(new(master, master, knownEpoch), latest))
        {
            return false;
        }

        var receivers = Array.FindAll(latest, report => report.Master is not null && outdated.Contains(report.Endpoint));
        await Task.WhenAll(receivers.Select(receiver => SendAsPeerAsync(receiver, hello with { ConfigEpoch = hello.CurrentEpoch })))
            .ConfigureAwait(false);
        return receivers.Length > 0;
    }

    private async Task SendAsPeerAsync(SentinelReport receiver, Hello hello)
    {
        if (receiver.Sentinels is [var peer, ..])
        {
            await SendAsync(receiver, peer.Endpoint, peer.Fields["runid"], hello, CancellationToken.None).ConfigureAwait(false);
            return;
        }

        // A sentinel without peers must forget the made-up sender, which would count toward the majority.
        await SendAsync(receiver, receiver.Endpoint, new('0', 40), hello, CancellationToken.None).ConfigureAwait(false);
        var reset = RedisCommand.Create("SENTINEL", "RESET", specification.ServiceName);
        await nodes.TrySendAsync(receiver.Endpoint, reset, CancellationToken.None).ConfigureAwait(false);
    }

    private async Task SendAsync(SentinelReport receiver, RedisEndpoint sender, string id, Hello hello, CancellationToken cancellationToken)
    {
        var (master, currentEpoch, configEpoch) = hello;
        var message = FormattableString.Invariant(
            $"{sender.Host},{sender.Port},{id},{currentEpoch},{specification.ServiceName},{master.Host},{master.Port},{configEpoch}");
        await nodes.TrySendAsync(receiver.Endpoint, RedisCommand.Create("PUBLISH", "__sentinel__:hello", message), cancellationToken)
            .ConfigureAwait(false);
    }

    private readonly record struct Hello(RedisEndpoint Master, long CurrentEpoch, long ConfigEpoch);
}
