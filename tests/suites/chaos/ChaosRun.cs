using System.Text;
using RedisLib;
using Simulation.Checkers;
using Simulation.Clients;
using TestServers;

namespace Chaos;

/// <summary>
/// Runs clients against a Raft group of real server processes while injecting faults, and then checks the recorded history.
/// </summary>
internal sealed class ChaosRun(int seed, int nodes, TimeSpan duration)
{
    private const int Clients = 5;

    /// <summary>
    /// The time within which the group must recover after the last fault (invariant I7). Elections take about half a second, but the test
    /// machine may be heavily loaded.
    /// </summary>
    private static readonly TimeSpan RecoveryTimeout = TimeSpan.FromSeconds(30);

    private readonly StringBuilder _eventLog = new();

    /// <summary>Gets the timestamped log of injected faults and other events.</summary>
    public string EventLog
    {
        get
        {
            lock (_eventLog)
            {
                return _eventLog.ToString();
            }
        }
    }

    /// <summary>Runs the chaos test and returns a summary of the results.</summary>
    /// <exception cref="ViolationException">An invariant was violated.</exception>
    public async Task<string> RunAsync()
    {
        // For odd seeds, followers forward requests to the leader.
        await using var group = await RaftGroupServers.FormAsync(
            nodes, "--raft.log-max-file-size", "1mb", "--busy-wait-microseconds", "0", "--raft.follower-proxy",
            seed % 2 == 0 ? "no" : "yes");
        foreach (var request in LuaWrappers.Loads)
        {
            // Retry, because the leader can change at any time on a heavily loaded machine.
            await Eventually.Is(async () => !(await RaftGroupServers.SendAsync(await group.LeaderAsync(), request)).IsError);
        }

        var history = new SharedHistory(new Random(seed));
        using var stop = new CancellationTokenSource();
        var clients = Enumerable.Range(1, Clients).Select(number => new ChaosClient(group, history, number, new Random(seed + number)))
            .ToArray();
        var traffic = new Traffic(clients, stop.Token);
        await using var caching = new CachingClients(group, Log);
        Task[] running = [.. clients.Select(client => client.RunAsync(stop.Token)), caching.RunAsync(traffic, seed, stop.Token)];
        var nemesis = new ChaosNemesis(group, traffic, new Random(seed), Log);
        try
        {
            await nemesis.RunAsync(duration);
            await nemesis.HealAsync();
        }
        finally
        {
            await stop.CancelAsync();
        }

        await Task.WhenAll(running);

        // Read the final value of every key.
        var reader = new ChaosClient(group, history, 0, new Random(seed));
        foreach (var read in Workload.ReadAll())
        {
            await reader.ReadWithRetryAsync(read, RecoveryTimeout);
        }

        var undecided = CheckHistory(history.Operations);
        var cached = await caching.VerifyAsync(RecoveryTimeout);
        await WaitForEqualDataAsync(group);
        return $"{history.Operations.Count} operations, {history.Succeeded} succeeded, {history.Unknown} with unknown outcome; "
            + $"{nemesis.Faults} faults, longest gap between replies {clients.Max(client => client.LongestGap.TotalSeconds):F1} s; "
            + $"{cached}{(undecided.Count == 0 ? "" : $"; undecided: {string.Join(' ', undecided)}")}";
    }

    private async Task WaitForEqualDataAsync(RaftGroupServers group)
    {
        try
        {
            await Eventually.Is(async () => (await GetDigestsAsync(group)).Distinct().Count() == 1, RecoveryTimeout);
        }
        catch (TimeoutException)
        {
            foreach (var server in group.Servers)
            {
                Log($"{server.Endpoint} INFO raft:\n{await QueryAsync(server, "INFO", "raft")}");
                Log($"digest: {await QueryAsync(server, "DEBUG", "DIGEST")}, error output:\n{server.Errors}");
            }

            throw;
        }
    }

    private static List<string> CheckHistory(IReadOnlyList<Operation> operations)
    {
        DurabilityChecker.Check(operations);
        return
        [
            .. from keys in operations.Where(operation => operation.Keys.Length > 0)
            .GroupBy(operation => operation.Keys, StringComparer.Ordinal)
               where !Linearizability.TryCheck(keys.Key, [.. keys])
               select keys.Key,
        ];
    }

    private static async Task<IReadOnlyList<string>> GetDigestsAsync(RaftGroupServers group)
    {
        var digests = new List<string>();
        foreach (var server in group.Servers)
        {
            digests.Add((await RaftGroupServers.SendAsync(server, "DEBUG", "DIGEST")).AsString());
        }

        return digests;
    }

    /// <summary>Sends a command to a server that may be unresponsive, and returns the reply or the error message.</summary>
    private static async Task<string> QueryAsync(RaftNodeProcess server, params string[] request)
    {
        try
        {
            return (await RaftGroupServers.SendAsync(server, request).WaitAsync(RecoveryTimeout)).ToString();
        }
        catch (Exception exception) when (exception is RedisException or TimeoutException)
        {
            return exception.Message;
        }
    }

    private void Log(string message)
    {
        lock (_eventLog)
        {
            _eventLog.AppendLine($"{TimeProvider.System.GetUtcNow():HH:mm:ss.fff} {message}");
        }
    }
}
