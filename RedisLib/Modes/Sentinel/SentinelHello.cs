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
                    await SendAsync(receiver, sender, reply.AsString(), receiver.Master!.Endpoint, epoch: 0, cancellationToken)
                        .ConfigureAwait(false);
                }
            }
        }
    }

    /// <summary>Makes sentinels switch to a new master, which also ends their failovers. Unresponsive sentinels are skipped.</summary>
    /// <param name="master">The new master.</param>
    /// <param name="reports">The reports from all sentinels.</param>
    /// <param name="isOutdated">Selects the sentinels to notify.</param>
    public async Task AnnounceAsync(RedisEndpoint master, IReadOnlyList<SentinelReport> reports, Func<SentinelReport, bool> isOutdated)
    {
        var epoch = reports.Max(report => report.Master?.ConfigEpoch ?? 0) + EpochStep;
        await Task.WhenAll(reports.Where(report => report.Master is not null && isOutdated(report)).Select(async receiver =>
        {
            if (receiver.Sentinels is [var peer, ..])
            {
                await SendAsync(receiver, peer.Endpoint, peer.Fields["runid"], master, epoch, CancellationToken.None).ConfigureAwait(false);
                return;
            }

            // A sentinel without peers must forget the made-up sender, which would count toward the majority.
            await SendAsync(receiver, receiver.Endpoint, new('0', 40), master, epoch, CancellationToken.None).ConfigureAwait(false);
            var reset = RedisCommand.Create("SENTINEL", "RESET", specification.ServiceName);
            await nodes.TrySendAsync(receiver.Endpoint, reset, CancellationToken.None).ConfigureAwait(false);
        })).ConfigureAwait(false);
    }

    private async Task SendAsync(
        SentinelReport receiver, RedisEndpoint sender, string id, RedisEndpoint master, long epoch, CancellationToken cancellationToken)
    {
        var message = FormattableString.Invariant(
            $"{sender.Host},{sender.Port},{id},{epoch},{specification.ServiceName},{master.Host},{master.Port},{epoch}");
        await nodes.TrySendAsync(receiver.Endpoint, RedisCommand.Create("PUBLISH", "__sentinel__:hello", message), cancellationToken)
            .ConfigureAwait(false);
    }
}
