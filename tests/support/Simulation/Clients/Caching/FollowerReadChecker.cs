namespace Simulation.Clients.Caching;

/// <summary>
/// Repeats a completed read on a follower whenever the leader is waiting for a cache acknowledgment. The follower must not return older
/// data.
/// </summary>
internal sealed class FollowerReadChecker(Simulator simulator)
{
    private const int Number = 0;

    public void Repeat(Operation completed)
    {
        if (completed is not { Client: not Number, Runner: not Runner.Cache, IsRead: true }
            || simulator.Leader is not { Group.Node.Leadership.Leases.Deadline: not null } leader)
        {
            return;
        }

        // Treat the read as failed until it gets a reply, so that the checker ignores it otherwise.
        var read = new Operation(Number, completed.Keys, completed.Commands) { HasFailed = true };
        simulator.History.Invoke(read);
        simulator.Clients.Send(simulator.PickNode(node => node.IsRunning && node != leader), read.ToBytes(), read.Replies, reply =>
        {
            if (reply is { IsError: false } value)
            {
                read.HasFailed = false;
                simulator.History.Succeed(read, Operation.FormatReply(value));
            }
        });
    }
}
