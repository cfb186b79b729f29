using RaftNode.Raft.Core.Messages;

namespace Simulation.World;

/// <summary>Delivers Raft messages between nodes, subject to simulated partitions, loss, duplication and delays.</summary>
internal sealed class SimulatedNetwork(EventScheduler scheduler, Random random, Action<RaftMessage> deliver)
{
    private readonly HashSet<(ulong From, ulong To)> _cut = [];

    public NetworkFaults Faults { get; set; } = NetworkFaults.None;

    /// <summary>Gets or sets a predicate that decides whether each message is sent.</summary>
    public Func<RaftMessage, bool> Filter { get; set; } = _ => true;

    /// <summary>Gets or sets the extra delay for leadership transfer requests.</summary>
    public TimeSpan TransferDelay { get; set; }

    public void Send(RaftMessage message)
    {
        if (!Filter(message) || Chance(Faults.LossPercent))
        {
            return;
        }

        ScheduleDelivery(message);
        if (Chance(Faults.DuplicatePercent))
        {
            ScheduleDelivery(message);
        }
    }

    public void CutOneWay(ulong from, ulong to) => _cut.Add((from, to));

    public void Cut(ulong one, ulong other)
    {
        CutOneWay(one, other);
        CutOneWay(other, one);
    }

    public void Heal() => _cut.Clear();

    public bool IsCut(ulong from, ulong to) => _cut.Contains((from, to));

    private void ScheduleDelivery(RaftMessage message)
    {
        var delay = Faults.MinimumDelay + ((Faults.MaximumDelay - Faults.MinimumDelay) * random.NextDouble());
        if (Chance(Faults.SlowPercent))
        {
            delay += Faults.SlowDelay * random.NextDouble();
        }

        scheduler.Schedule(message is TransferRequest ? delay + TransferDelay : delay, () =>
        {
            // Messages that are in flight when a link is cut are lost.
            if (!_cut.Contains((message.From, message.To)))
            {
                deliver(message);
            }
        });
    }

    private bool Chance(int percent) => percent > 0 && random.Next(100) < percent;
}
