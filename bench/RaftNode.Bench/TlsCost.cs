using System.Globalization;
using System.Net.Security;
using System.Net.Sockets;
using Bench;
using RedisLib;
using TestServers;

namespace RaftNode.Bench;

/// <summary>
/// Compares the throughput, handshake rate and memory use of both servers with TLS 1.3 and RSA 2048. A ratio above 1 favors RaftNode.
/// </summary>
internal static class TlsCost
{
    private const int Connections = 50;

    // These counts are chosen so that each round takes about half a second.
    private const int PlainRequests = 40_000;
    private const int PipelinedRequests = 400_000;
    private const int Handshakes = 400;

    /// <summary>The number of idle connections to open, which is large enough to average out stepwise heap growth.</summary>
    private const int IdleConnections = 2000;

    public static async Task RunAsync(BenchSettings settings)
    {
        using var certificates = new Certificates();
        var (file, key) = certificates.SelfSigned("bench");
        int[] ports = [FreePorts.Next(), FreePorts.Next()];
        string[] lines = [$"tls-cert-file {file}", $"tls-key-file {key}", "tls-auth-clients no"];
        await using var peer = await ServerUnderTest.StartRedisAsync([.. lines, .. settings.Lines, $"tls-port {ports[0]}"]);
        await using var ours = await ServerUnderTest.StartRaftNodeAsync([.. lines, .. settings.Lines, $"tls-port {ports[1]}"]);
        Target[] targets = [new(peer, ports[0]), new(ours, ports[1])];
        string[] tls = ["--tls", "--cacert", file];
        Console.WriteLine("load            redis/s     ours/s  ratio    min    max  cpu ratio");
        foreach (var (test, pipeline) in ((string, int)[])[("set", 1), ("set", 16), ("get", 1), ("get", 16)])
        {
            var requests = pipeline == 1 ? PlainRequests : PipelinedRequests;
            var load = new BenchmarkLoad(test, Connections, pipeline, 3, requests) { Options = tls };
            await CompareAsync($"{test} -P {pipeline}", targets, load, settings);
        }

        await CompareAsync("handshakes", targets, new("ping_mbulk", 8, 1, 3, Handshakes) { Options = [.. tls, "-k", "0"] }, settings);
        var count = IdleConnections / settings.Shorten;
        var (ofPeer, ofOurs) = (await KilobytesAsync(targets[0], file, count), await KilobytesAsync(targets[1], file, count));
        Console.WriteLine(
            string.Create(CultureInfo.InvariantCulture, $"{"KB when idle",-12}{ofPeer,11:F1}{ofOurs,11:F1}{ofPeer / ofOurs,7:F2}"));
    }

    private static async Task CompareAsync(string name, Target[] targets, BenchmarkLoad load, BenchSettings settings)
    {
        load = load with { Requests = load.Requests / settings.Shorten };
        List<double>[] rates = [[], []];
        var times = new TimeSpan[2];

        // Round 0 warms up the JIT compiler and the allocator, and isn't measured.
        for (var round = 0; round <= settings.Rounds; round++)
        {
            foreach (var side in (int[])[round % 2, 1 - (round % 2)])
            {
                var (server, port) = targets[side];
                var before = server.ProcessorTime;
                var result = await RedisBenchmark.RunAsync(new("127.0.0.1", port), load);
                var after = server.ProcessorTime;
                if (round > 0)
                {
                    rates[side].Add(result.RequestsPerSecond);
                    times[side] += after.Own + after.System - before.Own - before.System;
                }
            }
        }

        var ratios = rates[1].Zip(rates[0], (our, other) => our / other).ToList();
        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"{name,-12}{Stats.Median(rates[0]),11:F0}{Stats.Median(rates[1]),11:F0}"
            + $"{Stats.Median(ratios),7:F2}{ratios.Min(),7:F2}{ratios.Max(),7:F2}{times[0] / times[1],11:F2}"));
    }

    /// <summary>Returns the growth in resident memory, in KB, per idle TLS connection that has sent one <c>PING</c>.</summary>
    private static async Task<double> KilobytesAsync(Target target, string authority, int count)
    {
        var (before, streams) = (target.Server.ResidentBytes, new List<SslStream>());
        var options = new SslClientAuthenticationOptions
        {
            TargetHost = "localhost",
            AllowTlsResume = false,
            CertificateChainPolicy = new RedisTls { AuthorityFile = authority }.CreateChainPolicy(),
        };
        for (var i = 0; i < count; i++)
        {
            streams.Add(new SslStream(new TcpClient("127.0.0.1", target.Port) { NoDelay = true }.GetStream()));
            await streams[i].AuthenticateAsClientAsync(options);
            await streams[i].WriteAsync("PING\r\n"u8.ToArray());
            await streams[i].ReadExactlyAsync(new byte["+PONG\r\n".Length]);
        }

        var grown = target.Server.ResidentBytes - before;
        streams.ForEach(stream => stream.Dispose());
        return grown / 1024.0 / count;
    }

    private sealed record Target(ServerUnderTest Server, int Port);
}
