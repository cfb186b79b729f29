using System.Diagnostics;
using RedisLib;
using TestServers;

namespace Chaos;

/// <summary>
/// Injects faults into a Raft group of real processes: kills, pauses, network partitions, full restarts, leadership transfers and node
/// replacements.
/// </summary>
internal sealed class ChaosNemesis(RaftGroupServers group, Traffic traffic, Random random, Action<string> log)
{
    /// <summary>The timeout for administrative commands. A membership change waits for a quorum, which may never be available.</summary>
    private static readonly TimeSpan CommandTimeout = TimeSpan.FromSeconds(5);

    private readonly HashSet<RaftNodeProcess> _dead = [];
    private readonly HashSet<RaftNodeProcess> _paused = [];

    /// <summary>The node whose removal has an unknown outcome, or <see langword="null"/> if there is none.</summary>
    private (RaftNodeProcess Server, string Id)? _pendingRemoval;

    /// <summary>Gets the number of faults injected so far.</summary>
    public int Faults { get; private set; }

    public async Task RunAsync(TimeSpan duration)
    {
        var start = Stopwatch.GetTimestamp();
        while (Stopwatch.GetElapsedTime(start) < duration)
        {
            Faults++;
            switch (random.Next(8))
            {
                case 0:
                    await KillAsync(PickServer());
                    break;
                case 1:
                    Pause(PickServer());
                    break;
                case 2:
                    await PartitionAsync();
                    break;
                case 3:
                    await CutLinkAsync();
                    break;
                case 4:
                    await TransferAsync();
                    break;
                case 5:
                    await KillAllAsync();
                    break;
                case 6:
                    await SendAsync(PickServer(), "RAFT.SNAPSHOT");
                    break;
                default:
                    await ReplaceAsync();
                    break;
            }

            await traffic.WaitForOperationsAsync(random.Next(150, 1250));
            if (random.Next(3) > 0)
            {
                await HealAsync();
                await traffic.WaitForOperationsAsync(random.Next(50, 1000));
            }
        }
    }

    /// <summary>Repairs all active faults.</summary>
    public async Task HealAsync()
    {
        log("healing all faults");
        foreach (var server in _paused)
        {
            server.Resume();
        }

        _paused.Clear();
        foreach (var server in _dead)
        {
            await group.RestartAsync(server);
        }

        _dead.Clear();
        foreach (var server in group.Servers)
        {
            await SendAsync(server, "RAFT.DEBUG", "CUTOFF");
        }

        if (_pendingRemoval is var (removed, id) && await group.LeaderAsync() is var leader && leader != removed
            && !(await SendAsync(leader, "RAFT.INFO")).Contains($"id={id},", StringComparison.Ordinal))
        {
            await RejoinAsync(removed, id, leader);
        }

        _pendingRemoval = null;
    }

    private RaftNodeProcess PickServer() => group.Servers[random.Next(group.Servers.Count)];

    private async Task KillAsync(RaftNodeProcess server)
    {
        // Resume a paused process before killing it, because it otherwise stays suspended.
        if (_paused.Remove(server))
        {
            server.Resume();
        }

        log($"{server.Endpoint} is killed");
        await server.KillAsync();
        _dead.Add(server);
    }

    private async Task KillAllAsync()
    {
        foreach (var server in group.Servers)
        {
            await KillAsync(server);
        }
    }

    private void Pause(RaftNodeProcess server)
    {
        if (!_dead.Contains(server) && _paused.Add(server))
        {
            log($"{server.Endpoint} is paused");
            server.Pause();
        }
    }

    /// <summary>Splits the nodes into two random partitions.</summary>
    private async Task PartitionAsync()
    {
        var ids = await GetNodeIdsAsync();
        var side = ids.Keys.Where(_ => random.Next(2) == 0).ToHashSet();
        log($"{string.Join(' ', side.Select(server => server.Endpoint))} are partitioned");
        foreach (var server in ids.Keys)
        {
            var otherSide = ids.Where(other => side.Contains(other.Key) != side.Contains(server)).Select(other => other.Value);
            await SendAsync(server, ["RAFT.DEBUG", "CUTOFF", .. otherSide]);
        }
    }

    /// <summary>Cuts the link between two servers. Both can still communicate with all other servers.</summary>
    private async Task CutLinkAsync()
    {
        var ids = await GetNodeIdsAsync();
        if (ids.Count < 2)
        {
            return;
        }

        var pair = ids.OrderBy(_ => random.Next()).Take(2).ToArray();
        log($"{pair[0].Key.Endpoint} and {pair[1].Key.Endpoint} are partitioned from each other");
        await SendAsync(pair[0].Key, "RAFT.DEBUG", "CUTOFF", pair[1].Value);
    }

    private async Task TransferAsync()
    {
        foreach (var server in Alive())
        {
            if (await SendAsync(server, "RAFT.TRANSFER_LEADER") is "OK")
            {
                log($"{server.Endpoint} transferred leadership");
                return;
            }
        }
    }

    /// <summary>Removes a node and rejoins it with a new ID at the same address (scenario J11).</summary>
    private async Task ReplaceAsync()
    {
        var ids = await GetNodeIdsAsync();
        if (ids.Count < group.Servers.Count || _pendingRemoval is not null)
        {
            return;
        }

        var (server, id) = ids.ElementAt(random.Next(ids.Count));
        foreach (var other in ids.Keys.Where(other => other != server))
        {
            if (await SendAsync(other, "RAFT.NODE", "REMOVE", id) is "OK")
            {
                await RejoinAsync(server, id, other);
                return;
            }

            // The node may have been removed even though no successful reply arrived.
            _pendingRemoval = (server, id);
        }
    }

    private async Task RejoinAsync(RaftNodeProcess server, string id, RaftNodeProcess other)
    {
        log($"{server.Endpoint}: node {id} was removed and is rejoining");
        _pendingRemoval = null;
        await server.KillAsync();
        Directory.Delete(Path.Combine(server.DataDirectory, "raft"), recursive: true);
        await group.RestartAsync(server);
        log($"{server.Endpoint} joins: {await SendAsync(server, "RAFT.CLUSTER", "JOIN", $"{other.Endpoint}")}");
    }

    private IEnumerable<RaftNodeProcess> Alive() => group.Servers.Where(server => !_dead.Contains(server) && !_paused.Contains(server));

    private async Task<Dictionary<RaftNodeProcess, string>> GetNodeIdsAsync()
    {
        var ids = new Dictionary<RaftNodeProcess, string>();
        foreach (var server in Alive())
        {
            var info = await SendAsync(server, "RAFT.INFO");
            if (info.Split("\r\n").FirstOrDefault(line => line.StartsWith("raft_node_id:", StringComparison.Ordinal)) is { } line
                && line != "raft_node_id:0")
            {
                ids.Add(server, line["raft_node_id:".Length..]);
            }
        }

        return ids;
    }

    /// <summary>
    /// Sends a command to a server that may be down or unresponsive. Failures are returned as text instead of being thrown.
    /// </summary>
    private async Task<string> SendAsync(RaftNodeProcess server, params string[] words)
    {
        if (_dead.Contains(server) || _paused.Contains(server))
        {
            return "";
        }

        try
        {
            return (await RaftGroupServers.SendAsync(server, words).WaitAsync(CommandTimeout)).ToString();
        }
        catch (Exception exception) when (exception is RedisException or TimeoutException)
        {
            return exception.Message;
        }
    }
}
