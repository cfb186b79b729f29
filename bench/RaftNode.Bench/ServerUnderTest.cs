using System.Diagnostics;
using System.Globalization;
using RedisLib;
using RedisLib.Connections;
using TestServers;

namespace RaftNode.Bench;

/// <summary>One of the two servers that are compared: redis-server, or ours.</summary>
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

    /// <summary>The machine's memory that the server holds (VmRSS), in bytes.</summary>
    public long ResidentBytes => StatusBytes(ProcessId, "VmRSS:");

    /// <summary>The processor time so far, in the server's own code and in the kernel.</summary>
    public (TimeSpan Own, TimeSpan System) ProcessorTime
    {
        get
        {
            using var process = Process.GetProcessById(ProcessId);
            return (process.UserProcessorTime, process.PrivilegedProcessorTime);
        }
    }

    /// <summary>Both, with the same settings of redis.conf: redis-server first.</summary>
    public static async Task<IReadOnlyList<ServerUnderTest>> StartBothAsync(params string[] lines) =>
        [await StartPeerAsync(lines), await StartOursAsync(lines)];

    /// <summary>The build that <c>--against</c> names, or else redis-server.</summary>
    public static Task<ServerUnderTest> StartRivalAsync(BenchSettings settings) =>
        settings.Against is { } build ? StartBuildAsync(build, settings.Lines) : StartPeerAsync(settings.Lines);

    /// <summary>redis-server as Debian has it.</summary>
    public static async Task<ServerUnderTest> StartPeerAsync(params string[] lines)
    {
        var process = await RedisProcess.StartAsync(lines);
        return new ServerUnderTest("redis-server", process.Endpoint, process.ProcessId, process);
    }

    /// <summary>Ours, as it was built with this program.</summary>
    public static async Task<ServerUnderTest> StartOursAsync(params string[] lines)
    {
        var process = await RaftNodeProcess.StartAsync([.. lines.SelectMany(Arguments)]);
        return new ServerUnderTest("RaftNode", process.Endpoint, process.ProcessId, process);
    }

    /// <summary>Ours, as another build in a folder has it.</summary>
    public static async Task<ServerUnderTest> StartBuildAsync(string folder, params string[] lines)
    {
        var environment = new Dictionary<string, string> { [RaftNodeProcess.BuildVariable] = folder };
        var process = await RaftNodeProcess.StartAsync(environment, [.. lines.SelectMany(Arguments)]);
        return new ServerUnderTest("other build", process.Endpoint, process.ProcessId, process);
    }

    /// <summary>A figure that the system has of a process's memory, by the name of its line, in bytes.</summary>
    public static long StatusBytes(int processId, string name)
    {
        var line = File.ReadLines($"/proc/{processId}/status").First(text => text.StartsWith(name, StringComparison.Ordinal));
        return 1024 * long.Parse(line.Split(' ', StringSplitOptions.RemoveEmptyEntries)[1], CultureInfo.InvariantCulture);
    }

    /// <summary>A connection to it.</summary>
    public Task<NodeConnection> ConnectAsync() => ConnectAsync(Endpoint);

    /// <summary>Opens a connection that tolerates slow commands.</summary>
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
