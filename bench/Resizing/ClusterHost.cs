using System.Diagnostics;
using RedisTopologies.Testing;

namespace Resizing;

/// <summary>Runs a cluster with persistent data in a separate AppHost process, so that the benchmark can kill that process.</summary>
internal sealed class ClusterHost : IAsyncDisposable
{
    public const string Argument = "host";

    private const string ReplyPrefix = "reply: ";

    private readonly Process _process;

    private ClusterHost(Process process) => _process = process;

    public string ConnectionString { get; private set; } = string.Empty;

    /// <summary>Starts the AppHost, and waits until the cluster is healthy, which includes finishing an interrupted resize.</summary>
    public static async Task<ClusterHost> StartAsync(string server, string directory)
    {
        var host = new ClusterHost(Process.Start(new ProcessStartInfo(Environment.ProcessPath!, [Argument, server, directory])
        {
            UseShellExecute = false,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        })!);
        host.ConnectionString = await host.ReadReplyAsync();
        return host;
    }

    /// <summary>Runs the AppHost and the commands from standard input, until the input ends.</summary>
    public static async Task ServeAsync(string server, string directory)
    {
        await using var application = await TestApplication.StartAsync(builder => builder.AddRedisCluster("cache")
            .WithRuntime(RedisRuntime.Process).WithExecutable(server).WithPassword(null).WithTls(false).WithSpareNodes(4)
            .WithDataDirectory(directory));
        var cache = application.Topology("cache");
        Console.WriteLine(ReplyPrefix + cache.ConnectionString);
        while (await Console.In.ReadLineAsync() is { } command)
        {
            await (command switch
            {
                "add-shard" => cache.AddShardAsync(),
                "remove-shard" => cache.RemoveShardAsync(),
                _ => cache.RecoverAsync(),
            });
            Console.WriteLine(ReplyPrefix + cache.Primaries.Count);
        }
    }

    /// <summary>Runs <c>add-shard</c>, <c>remove-shard</c> or <c>recover</c>, and returns the number of masters.</summary>
    public async Task<int> RunAsync(string command)
    {
        await _process.StandardInput.WriteLineAsync(command);
        return int.Parse(await ReadReplyAsync());
    }

    public void Kill() => _process.Kill();

    public async ValueTask DisposeAsync()
    {
        _process.StandardInput.Close();
        await _process.WaitForExitAsync();
        _process.Dispose();
    }

    private async Task<string> ReadReplyAsync()
    {
        while (await _process.StandardOutput.ReadLineAsync() is { } line)
        {
            if (line.StartsWith(ReplyPrefix, StringComparison.Ordinal))
            {
                return line[ReplyPrefix.Length..];
            }
        }

        throw new EndOfStreamException("The AppHost has exited.");
    }
}
