using System.Diagnostics;
using RedisLib;
using TestServers;

namespace Chaos;

/// <summary>
/// Injects faults into a Raft group of real processes: kills, pauses, network partitions, full restarts, leadership transfers and node
/// replacements.
/// </summary>
internal sealed class ChaosNemesis(RaftGroupServers group, Random random, Action<string> tell)
{
    /// <summary>The timeout for administrative commands. A membership change waits for a quorum, which may never be available.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    private readonly HashSet<RaftNodeProcess> _dead = [];
    private readonly HashSet<RaftNodeProcess> _paused = [];

    /// <summary>The node whose removal has an unknown outcome, or <see langword="null"/> if there is none.</summary>
    private (RaftNodeProcess Server, string Id)? _perhapsRemoved;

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
                    await KillAsync(Any());
                    break;
                case 1:
                    Pause(Any());
                    break;
                case 2:
                    await CutOffAsync();
                    break;
                case 3:
                    await PairAsync();
                    break;
                case 4:
                    await TransferAsync();
                    break;
                case 5:
                    await KillAllAsync();
                    break;
                case 6:
                    await AskAsync(Any(), "RAFT.SNAPSHOT");
                    break;
                default:
                    await ReplaceAsync();
                    break;
            }

            await Task.Delay(TimeSpan.FromMilliseconds(random.Next(300, 2500)), TimeProvider.System);
            if (random.Next(3) > 0)
            {
                await HealAsync();
                await Task.Delay(TimeSpan.FromMilliseconds(random.Next(100, 2000)), TimeProvider.System);
            }
        }
    }

    /// <summary>Repairs all active faults.</summary>
    public async Task HealAsync()
    {
        tell("healing all faults");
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
            await AskAsync(server, "RAFT.DEBUG", "CUTOFF");
        }

        if (_perhapsRemoved is var (removed, id) && await group.LeaderAsync() is var leader && leader != removed
            && !(await AskAsync(leader, "RAFT.INFO")).Contains($"id={id},", StringComparison.Ordinal))
        {
            await JoinAgainAsync(removed, id, leader);
        }

        _perhapsRemoved = null;
    }

    private RaftNodeProcess Any() => group.Servers[random.Next(group.Servers.Count)];

    private async Task KillAsync(RaftNodeProcess server)
    {
        // Resume a paused process before killing it, because it otherwise stays suspended.
        if (_paused.Remove(server))
        {
            server.Resume();
        }

        tell($"{server.Endpoint} is killed");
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
            tell($"{server.Endpoint} is paused");
            server.Pause();
        }
    }

    /// <summary>Splits the nodes into two random partitions.</summary>
    private async Task CutOffAsync()
    {
        var ids = await IdsAsync();
        var side = ids.Keys.Where(_ => random.Next(2) == 0).ToHashSet();
        tell($"{string.Join(' ', side.Select(server => server.Endpoint))} are partitioned");
        foreach (var server in ids.Keys)
        {
            await AskAsync(server, ["RAFT.DEBUG", "CUTOFF", .. ids.Where(other => side.Contains(other.Key) != side.Contains(server)).Select(other => other.Value)]);
        }
    }

    /// <summary>Cuts the link between two servers. Both can still communicate with all other servers.</summary>
    private async Task PairAsync()
    {
        var ids = await IdsAsync();
        if (ids.Count < 2)
        {
            return;
        }

        var pair = ids.OrderBy(_ => random.Next()).Take(2).ToArray();
        tell($"{pair[0].Key.Endpoint} and {pair[1].Key.Endpoint} are partitioned from each other");
        await AskAsync(pair[0].Key, "RAFT.DEBUG", "CUTOFF", pair[1].Value);
    }

    private async Task TransferAsync()
    {
        foreach (var server in Alive())
        {
            if (await AskAsync(server, "RAFT.TRANSFER_LEADER") is "OK")
            {
                tell($"{server.Endpoint} transferred leadership");
                return;
            }
        }
    }

    /// <summary>Removes a node and rejoins it with a new ID at the same address (scenario J11).</summary>
    private async Task ReplaceAsync()
    {
        var ids = await IdsAsync();
        if (ids.Count < group.Servers.Count || _perhapsRemoved is not null)
        {
            return;
        }

        var (server, id) = ids.ElementAt(random.Next(ids.Count));
        foreach (var other in ids.Keys.Where(other => other != server))
        {
            if (await AskAsync(other, "RAFT.NODE", "REMOVE", id) is "OK")
            {
                await JoinAgainAsync(server, id, other);
                return;
            }

            // The node may have been removed even though no successful reply arrived.
            _perhapsRemoved = (server, id);
        }
    }

    private async Task JoinAgainAsync(RaftNodeProcess server, string id, RaftNodeProcess other)
    {
        tell($"{server.Endpoint}: node {id} was removed and is rejoining");
        _perhapsRemoved = null;
        await server.KillAsync();
        Directory.Delete(Path.Combine(server.Folder, "raft"), recursive: true);
        await group.RestartAsync(server);
        tell($"{server.Endpoint} joins: {await AskAsync(server, "RAFT.CLUSTER", "JOIN", $"{other.Endpoint}")}");
    }

    private IEnumerable<RaftNodeProcess> Alive() => group.Servers.Where(server => !_dead.Contains(server) && !_paused.Contains(server));

    private async Task<Dictionary<RaftNodeProcess, string>> IdsAsync()
    {
        var ids = new Dictionary<RaftNodeProcess, string>();
        foreach (var server in Alive())
        {
            var info = await AskAsync(server, "RAFT.INFO");
            if (info.Split("\r\n").FirstOrDefault(line => line.StartsWith("raft_node_id:", StringComparison.Ordinal)) is { } line && line != "raft_node_id:0")
            {
                ids.Add(server, line["raft_node_id:".Length..]);
            }
        }

        return ids;
    }

    /// <summary>
    /// Sends a command to a server that may be down or unresponsive. Failures are returned as text instead of being thrown.
    /// </summary>
    private async Task<string> AskAsync(RaftNodeProcess server, params string[] words)
    {
        if (_dead.Contains(server) || _paused.Contains(server))
        {
            return "";
        }

        try
        {
            return (await RaftGroupServers.AskAsync(server, words).WaitAsync(Patience)).ToString();
        }
        catch (Exception problem) when (problem is RedisException or TimeoutException)
        {
            return problem.Message;
        }
    }
}
