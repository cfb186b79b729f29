using RaftNode.Tests.Commands;
using TestServers;

namespace RaftNode.Tests.Server.Features.Raft;

public sealed class UncommittedKeysTests
{
    [Fact]
    [Trait("Duration", "Long")]
    public async Task Slot_commands_do_not_reveal_a_key_that_never_commits()
    {
        await using var group = await InProcess.FormGroupAsync(2, InProcess.LongElectionTimeout);
        var leader = await group.LeaderAsync();
        using var writer = new TestConnection(leader.Endpoint.Port);
        using var lister = new TestConnection(leader.Endpoint.Port);
        using var counter = new TestConnection(leader.Endpoint.Port);
        var slot = lister.Execute("CLUSTER KEYSLOT lost");
        await group.Servers.Single(server => server != leader).KillAsync();
        writer.Send(CommandRunner.Words("SET lost 1"));
        await Eventually.Is(() => lister.Execute("INFO keyspace").AsString().Contains("keys=1", StringComparison.Ordinal));

        lister.Send(CommandRunner.Words($"CLUSTER GETKEYSINSLOT {slot} 1"));
        counter.Send(CommandRunner.Words($"CLUSTER COUNTKEYSINSLOT {slot}"));

        Assert.StartsWith("TIMEOUT", lister.Receive().ToString());
        Assert.StartsWith("TIMEOUT", counter.Receive().ToString());
    }
}
