using Handovers;
using TestServers;

// Hands the lead of a group over three times and then ends its leader, while a client increments a key 1,000 times a second.
//   Handovers [OPTION=VALUE...]   StackExchange.Redis, with these options in its connection string
//   Handovers COMMAND...          a program, see Loads.cs
var pause = TimeSpan.FromSeconds(2);

// A busy machine must not cause an election, which is no planned handover.
await using var group = await RaftGroupServers.FormAsync(3, "--raft.election-timeout", "3000");
var (name, requests, failed) = Array.TrueForAll(args, word => word.Contains('='))
    ? await Loads.RunStackExchangeAsync(group, args, DisturbAsync)
    : await Loads.RunProgramAsync(await group.LeaderAsync(), args, DisturbAsync);
var executed = await RaftGroupServers.AskTextAsync(await group.LeaderAsync(), "GET", Loads.Key);
Console.WriteLine($"{name}: {requests} requests, {executed} executed, {failed} failed");
return failed == 0 && executed == $"{requests}" ? 0 : 1;

async Task DisturbAsync()
{
    // The first leader stays up, since redis-py returns to the address that it was given.
    var first = await group.LeaderAsync();
    var others = group.Servers.Where(server => server != first).ToArray();
    foreach (var next in others.Append(others[0]))
    {
        var id = await RaftGroupServers.InfoAsync(next, "raft_node_id");
        await Task.Delay(pause);
        if (await RaftGroupServers.AskTextAsync(await group.LeaderAsync(), "RAFT.TRANSFER_LEADER", id!) is not "OK" and var error)
        {
            throw new InvalidOperationException($"The lead was not handed over: {error}");
        }
    }

    await Task.Delay(pause);
    await (await group.LeaderAsync()).StopAsync();
    await Task.Delay(pause);
}
