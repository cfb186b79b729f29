using RedisLib;
using TestServers;
using TestServers.Migration;

namespace RaftNode.Bench.Groups;

/// <summary>Measures a live migration from redis-server to a three-node Raft group and back while an app is writing.</summary>
internal static class LiveMigration
{
    private const int Keys = 1_000_000;
    private const int WritesPerSecond = 5000;

    public static async Task RunAsync(BenchSettings settings)
    {
        string[] faults = settings.Only switch
        {
            null => ["plain", "cut"],
            "plain" or "cut" or "kill" => [settings.Only],
            _ => throw new FormatException("migration --only plain|cut|kill"),
        };
        Console.WriteLine($"{Keys / settings.Shorten:N0} keys");
        Console.WriteLine(
            "fault  way   writes/s  caught up  wrong keys  lost  twice  out of order  failed  pause: servers   writer  slowest");
        foreach (var fault in faults)
        {
            await RunAsync(fault, Keys / settings.Shorten);
        }
    }

    private static async Task RunAsync(string fault, int keys)
    {
        await using var server = await RedisProcess.StartAsync("repl-diskless-sync-delay 0");
        await using var members = await RaftGroupServers.FormAsync();
        var redis = new RedisOptions { Mode = RedisMode.MasterReplica, Endpoints = [server.Endpoint] };
        var group = new RedisOptions { Mode = RedisMode.Raft, Endpoints = [.. members.Servers.Select(member => member.Endpoint)] };
        await using var application = RedisConnection.Create(redis with { MigrationTarget = group });
        var trial = new MigrationTrial(application, keys, WritesPerSecond)
        {
            Cuts = fault == "cut" ? 3 : 0,
            Fault = fault == "kill" ? async () => await members.RestartAsync(await members.LeaderAsync()) : null,
        };
        await trial.FillAsync();
        Report(fault, "in", await trial.MoveAsync(new() { Source = redis, Target = group }));
        Report(fault, "back", await trial.MoveAsync(new() { Source = group, Target = redis }));
    }

    private static void Report(string fault, string direction, TrialResult result)
    {
        var writes = result.Writes;
        Console.WriteLine(
            $"{fault,-5}  {direction,-4}  {result.Rate,8:F0}  {result.CaughtUp.TotalSeconds,7:F1} s  "
            + $"{result.WrongKeys,10}  {writes.Lost,4}  "
            + $"{writes.Duplicated,5}  {writes.OutOfOrder,12}  {writes.Failed,6}  {result.ServersPause.TotalMilliseconds,11:F0} ms  "
            + $"{result.WritersPause.TotalMilliseconds,4:F0} ms  {result.Slowest.TotalMilliseconds,4:F0} ms");
        if (result.WrongKeys + writes.Lost + writes.Duplicated > 0)
        {
            throw new InvalidOperationException("The migration lost, duplicated or changed data.");
        }
    }
}
