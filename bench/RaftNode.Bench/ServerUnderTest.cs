using System.Diagnostics;
using System.Globalization;
using RedisLib;
using RedisLib.Connections;
using TestServers;

namespace RaftNode.Bench;

/// <summary>Represents one of the servers being compared, either redis-server or RaftNode.</summary>
internal sealed class ServerUnderTest : IAsyncDisposable
{
    private readonly IAsyncDisposable _process;

    private ServerUnderTest(string name, RedisEndpoint endpoint, int processId, IAsyncDisposable process)
    {
        Name = name;
        Endpoint = endpoint;
        ProcessId = processId;
        _process = process;
    }

    public string Name { get; }

    public RedisEndpoint Endpoint { get; }

    public int ProcessId { get; }

    /// <summary>Gets the server's resident memory (VmRSS), in bytes.</summary>
    public long ResidentBytes => StatusBytes(ProcessId, "VmRSS:");

    /// <summary>Gets the user and kernel CPU time that the server has used so far.</summary>
    public (TimeSpan Own, TimeSpan System) ProcessorTime
    {
        get
        {
            using var process = Process.GetProcessById(ProcessId);
            return (process.UserProcessorTime, process.PrivilegedProcessorTime);
        }
    }

    /// <summary>Starts redis-server and RaftNode with the same redis.conf lines and returns them in that order.</summary>
    public static async Task<IReadOnlyList<ServerUnderTest>> StartBothAsync(params string[] lines) =>
        [await StartRedisAsync(lines), await StartRaftNodeAsync(lines)];

    /// <summary>
    /// Starts the baseline server, which is the RaftNode build specified by <c>--against</c> or, by default, redis-server.
    /// </summary>
    public static Task<ServerUnderTest> StartBaselineAsync(BenchSettings settings) =>
        settings.Against is { } build ? StartBuildAsync(build, settings.Lines) : StartRedisAsync(settings.Lines);

    /// <summary>Starts the redis-server that is installed on this machine.</summary>
    public static async Task<ServerUnderTest> StartRedisAsync(params string[] lines)
    {
        var process = await RedisProcess.StartAsync(lines);
        return new ServerUnderTest("redis-server", process.Endpoint, process.ProcessId, process);
    }

    /// <summary>Starts the RaftNode build that was compiled with this benchmark.</summary>
    public static async Task<ServerUnderTest> StartRaftNodeAsync(params string[] lines)
    {
        var process = await RaftNodeProcess.StartAsync([.. lines.SelectMany(Arguments)]);
        return new ServerUnderTest("RaftNode", process.Endpoint, process.ProcessId, process);
    }

    /// <summary>Starts a different RaftNode build from the specified directory.</summary>
    public static async Task<ServerUnderTest> StartBuildAsync(string folder, params string[] lines)
    {
        var environment = new Dictionary<string, string> { [RaftNodeProcess.BuildVariable] = folder };
        var process = await RaftNodeProcess.StartAsync(environment, [.. lines.SelectMany(Arguments)]);
        return new ServerUnderTest("other build", process.Endpoint, process.ProcessId, process);
    }

    /// <summary>Reads a memory statistic from a process's <c>/proc</c> status file and returns it in bytes.</summary>
    public static long StatusBytes(int processId, string name)
    {
        var line = File.ReadLines($"/proc/{processId}/status").First(text => text.StartsWith(name, StringComparison.Ordinal));
        return 1024 * long.Parse(line.Split(' ', StringSplitOptions.RemoveEmptyEntries)[1], CultureInfo.InvariantCulture);
    }

    /// <summary>Opens a connection to the server.</summary>
    public Task<NodeConnection> ConnectAsync() => ConnectAsync(Endpoint);

    /// <summary>Opens a connection with a long command timeout.</summary>
    public static async Task<NodeConnection> ConnectAsync(RedisEndpoint endpoint)
    {
        var connection = new NodeConnection(new NodeConnectionOptions { Endpoint = endpoint, CommandTimeout = TimeSpan.FromMinutes(1) });
        await connection.WaitUntilConnectedAsync();
        return connection;
    }

    public ValueTask DisposeAsync() => _process.DisposeAsync();

    private static IEnumerable<string> Arguments(string line)
    {
        var words = line.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        return ["--" + words[0], .. words[1..].Select(word => word.Trim('"'))];
    }
}
