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
    private static readonly TimeSpan HealedWithin = TimeSpan.FromSeconds(30);

    private readonly StringBuilder _story = new();

    /// <summary>Gets the timestamped log of injected faults and other events.</summary>
    public string Story
    {
        get
        {
            lock (_story)
            {
                return _story.ToString();
            }
        }
    }

    /// <summary>Runs the chaos test and returns a summary of the results.</summary>
    /// <exception cref="ViolationException">An invariant was violated.</exception>
    public async Task<string> RunAsync()
    {
        // For odd seeds, followers forward requests to the leader.
        await using var group = await RaftGroupServers.FormAsync(
            nodes, "--raft.log-max-file-size", "1mb", "--busy-wait-microseconds", "0", "--raft.follower-proxy", seed % 2 == 0 ? "no" : "yes");
        foreach (var request in Programs.Loads)
        {
            // Retry, because the leader can change at any time on a heavily loaded machine.
            await Eventually.Is(async () => !(await RaftGroupServers.AskAsync(await group.LeaderAsync(), request)).IsError);
        }

        var history = new SharedHistory(new Random(seed));
        using var ending = new CancellationTokenSource();
        var clients = Enumerable.Range(1, Clients).Select(number => new ChaosClient(group, history, number, new Random(seed + number))).ToArray();
        await using var caching = new CachingClients(group, Tell);
        Task[] running = [.. clients.Select(client => client.RunAsync(ending.Token)), caching.RunAsync(seed, ending.Token)];
        var nemesis = new ChaosNemesis(group, new Random(seed), Tell);
        try
        {
            await nemesis.RunAsync(duration);
            await nemesis.HealAsync();
        }
        finally
        {
            await ending.CancelAsync();
        }

        await Task.WhenAll(running);

        // Read the final value of every key.
        var reader = new ChaosClient(group, history, 0, new Random(seed));
        foreach (var read in Workload.ReadAll())
        {
            await reader.ReadAtLastAsync(read, HealedWithin);
        }

        var undecided = Judge(history.Operations);
        var cached = await caching.JudgeAsync(HealedWithin);
        await WaitForEqualDataAsync(group);
        return $"{history.Operations.Count} operations, {history.Succeeded} succeeded, {history.Unknown} with unknown outcome; "
            + $"{nemesis.Faults} faults, longest gap between replies {clients.Max(client => client.LongestGap.TotalSeconds):F1} s; "
            + $"{cached}{(undecided.Count == 0 ? "" : $"; undecided: {string.Join(' ', undecided)}")}";
    }

    private async Task WaitForEqualDataAsync(RaftGroupServers group)
    {
        try
        {
            await Eventually.Is(async () => (await DigestsAsync(group)).Distinct().Count() == 1, HealedWithin);
        }
        catch (TimeoutException)
        {
            foreach (var server in group.Servers)
            {
                Tell($"{server.Endpoint} INFO raft:\n{await AnswerOfAsync(server, "INFO", "raft")}");
                Tell($"digest: {await AnswerOfAsync(server, "DEBUG", "DIGEST")}, error output:\n{server.Errors}");
            }

            throw;
        }
    }

    private static List<string> Judge(IReadOnlyList<Operation> operations)
    {
        NothingLost.Judge(operations);
        return
        [
            .. from keys in operations.Where(operation => operation.Keys.Length > 0).GroupBy(operation => operation.Keys, StringComparer.Ordinal)
               where !Linearizability.TryJudge(keys.Key, [.. keys])
               select keys.Key,
        ];
    }

    private static async Task<IReadOnlyList<string>> DigestsAsync(RaftGroupServers group)
    {
        var digests = new List<string>();
        foreach (var server in group.Servers)
        {
            digests.Add((await RaftGroupServers.AskAsync(server, "DEBUG", "DIGEST")).AsString());
        }

        return digests;
    }

    /// <summary>Sends a command to a server that may be unresponsive, and returns the reply or the error message.</summary>
    private static async Task<string> AnswerOfAsync(RaftNodeProcess server, params string[] request)
    {
        try
        {
            return (await RaftGroupServers.AskAsync(server, request).WaitAsync(HealedWithin)).ToString();
        }
        catch (Exception problem) when (problem is RedisException or TimeoutException)
        {
            return problem.Message;
        }
    }

    private void Tell(string what)
    {
        lock (_story)
        {
            _story.AppendLine($"{TimeProvider.System.GetUtcNow():HH:mm:ss.fff} {what}");
        }
    }
}
