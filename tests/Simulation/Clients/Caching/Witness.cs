namespace Simulation.Clients.Caching;

/// <summary>Repeats at a follower each read that is answered while the leader waits for a cache. The follower must not be behind.</summary>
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

        // A read without an answer has no place in the history.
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
