using Bench;
using RedisLib;
using RedisLib.Bench;
using RedisLib.Bench.NearCaching;
using RedisLib.Connections;
using TestServers;

var rounds = args is [.., var text] && int.TryParse(text, out var number) && number > 0 ? number : 5;
switch (args)
{
    case ["near-cache", ..]:
        await NearCacheBench.RunAsync(rounds);
        return;
    case [StoppedClient.Argument, var endpoints]:
        await StoppedClient.ServeAsync(endpoints);
        return;
}

// Compares one RedisLib connection with redis-benchmark on the same server. Their rounds are interleaved because machine speed
// drifts by more than the differences being measured, so only the ratio within a round is meaningful.
var duration = TimeSpan.FromSeconds(1);

await using var server = await RedisProcess.StartAsync();
await using var connection = new NodeConnection(new NodeConnectionOptions { Endpoint = server.Endpoint });
await connection.WaitUntilConnectedAsync();
await connection.ExecuteAsync(RedisCommand.Create("SET", ClientLoad.Key, new byte[ClientLoad.ValueBytes]));

// Run each scenario once to warm up the JIT compiler.
foreach (var scenario in Scenario.All)
{
    await ClientLoad.RunAsync(connection, scenario, duration);
}

Console.WriteLine(
    $"{ClientLoad.ValueBytes}-byte values, one connection, {rounds} rounds of {duration.TotalSeconds} s, "
    + $"{Environment.ProcessorCount} processors");
Console.WriteLine($"{"command",-8}{"callers",8}{"ours/s",11}{"redis-benchmark",24}{"peer/s",11}{"ratio",8}{"min",7}{"max",7}{"target",7}");
foreach (var scenario in Scenario.All)
{
    List<double> ours = [];
    List<double> peers = [];
    for (var round = 0; round < rounds; round++)
    {
        peers.Add((await RedisBenchmark.RunAsync(server.Endpoint, scenario.PeerLoad(duration))).RequestsPerSecond);
        ours.Add(await ClientLoad.RunAsync(connection, scenario, duration));
    }

    var ratios = ours.Zip(peers, (our, peer) => our / peer).Order().ToList();
    var peerName = $"-c {scenario.PeerConnections} -P {scenario.PeerPipeline}";
    Console.WriteLine(
        $"{scenario.Command,-8}{scenario.Callers,8}{Stats.Median(ours),11:F0}{peerName,24}{Stats.Median(peers),11:F0}"
        + $"{Stats.Median(ratios),8:F2}{ratios[0],7:F2}{ratios[^1],7:F2}{scenario.Target,7:F2}");
}
