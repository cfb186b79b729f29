using System.Diagnostics;

namespace RaftNode.Bench.Groups;

/// <summary>Generates load on etcd from concurrent callers that share a few connections. Each caller sends one request at a time.</summary>
internal static class EtcdLoad
{
    /// <summary>
    /// The number of callers per connection, which is enough to benefit from batching without making the connection a bottleneck.
    /// </summary>
    private const int CallersPerConnection = 16;

    public static async Task<(double RequestsPerSecond, double P50Milliseconds, double P99Milliseconds)> RunAsync(
        int port, bool writes, int callers, int requests)
    {
        var clients = Enumerable.Range(0, ((callers - 1) / CallersPerConnection) + 1).Select(_ => new EtcdClient(port)).ToArray();
        var value = new byte[] { 1, 2, 3 };
        var latencies = new double[callers][];
        await clients[0].PutAsync("key", value);
        var start = Stopwatch.GetTimestamp();
        await Task.WhenAll(Enumerable.Range(0, callers).Select(async caller =>
        {
            var client = clients[caller % clients.Length];
            var own = latencies[caller] = new double[requests / callers];
            for (var i = 0; i < own.Length; i++)
            {
                var begun = Stopwatch.GetTimestamp();
                await (writes ? client.PutAsync("key", value) : client.GetAsync("key"));
                own[i] = Stopwatch.GetElapsedTime(begun).TotalMilliseconds;
            }
        }));
        var seconds = Stopwatch.GetElapsedTime(start).TotalSeconds;
        var all = latencies.SelectMany(own => own).Order().ToArray();
        foreach (var client in clients)
        {
            client.Dispose();
        }

        return (all.Length / seconds, all[all.Length / 2], all[(int)(all.Length * 0.99)]);
    }
}
