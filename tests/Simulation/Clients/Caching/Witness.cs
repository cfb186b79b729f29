namespace Simulation.Clients.Caching;

/// <summary>
/// Repeats a completed read on a follower whenever the leader is waiting for a cache acknowledgment. The follower must not return older
/// data.
/// </summary>
internal sealed class Witness(Life life)
{
    private const int Number = 0;

    public void Repeat(Operation answered)
    {
        if (answered is not { Client: not Number, Runner: not Runner.Cache, IsRead: true }
            || life.Leader is not { Group.Node.Lead.Leases.Deadline: not null } leader)
        {
            return;
        }

        // Treat the read as failed until it gets a reply, so that the checker ignores it otherwise.
        var read = new Operation(Number, answered.Keys, answered.Commands) { HasFailed = true };
        life.History.Invoke(read);
        life.Clients.Ask(life.SomeNode(node => node.IsRunning && node != leader), read.ToBytes(), read.Replies, reply =>
        {
            if (reply is { IsError: false } value)
            {
                read.HasFailed = false;
                life.History.Succeed(read, Operation.TextOf(value));
            }
        });
    }
}
