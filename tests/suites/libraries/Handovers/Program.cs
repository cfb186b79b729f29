using Handovers;
using TestServers;

// Transfers leadership three times and then shuts down the leader, while a client increments a key 1,000 times per second.
//   Handovers [OPTION=VALUE...]   Uses StackExchange.Redis with these connection string options.
//   Handovers COMMAND...          Uses an external load generator (see Loads.cs).
const int RequestsPerLeader = 2000;

// Use a long election timeout so that a busy machine doesn't trigger an unplanned election.
await using var group = await RaftGroupServers.FormAsync(3, "--raft.election-timeout", "3000");
var (name, requests, failed) = Array.TrueForAll(args, word => word.Contains('='))
    ? await Loads.RunStackExchangeAsync(group, args, TransferAsync)
    : await Loads.RunProgramAsync(await group.LeaderAsync(), args, TransferAsync);
var executed = await CountRequestsAsync();
Console.WriteLine($"{name}: {requests} requests, {executed} executed, {failed} failed");
return failed == 0 && executed == requests ? 0 : 1;

async Task TransferAsync()
{
    // Keep the first leader running, because redis-py reconnects to its original address.
    var first = await group.LeaderAsync();
    var others = group.Servers.Where(server => server != first).ToArray();
    foreach (var next in others.Append(others[0]))
    {
        var id = await RaftGroupServers.InfoAsync(next, "raft_node_id");
        await WaitForRequestsAsync();
        if (await RaftGroupServers.SendForTextAsync(await group.LeaderAsync(), "RAFT.TRANSFER_LEADER", id!) is not "OK" and var error)
        {
            throw new InvalidOperationException($"The leadership transfer failed: {error}");
        }
    }

    await WaitForRequestsAsync();
    await (await group.LeaderAsync()).StopAsync();
    await WaitForRequestsAsync();
}

// Waits until the current leader has served the client, so that every leadership transfer happens under load.
async Task WaitForRequestsAsync()
{
    var target = await CountRequestsAsync() + RequestsPerLeader;
    await Eventually.Is(async () => await CountRequestsAsync() >= target);
}

async Task<int> CountRequestsAsync() =>
    int.TryParse(await RaftGroupServers.SendForTextAsync(await group.LeaderAsync(), "GET", Loads.Key), out var count) ? count : 0;
