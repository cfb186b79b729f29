using System.Text;
using NodeAgent.Core;
using NodeAgent.Core.Messages;
using NodeAgent.Core.Nodes;
using NodeAgent.Core.Settings;
using NodeAgent.Tests.Simulation.Runtime;
using NodeAgent.Topologies.Cluster.Observation;
using NodeAgent.Topologies.Cluster.Resizing;
using RedisLib;
using RedisLib.Administration;
using RedisLib.Resp;

namespace NodeAgent.Tests.Cluster;

/// <summary>Hosts the node n-1 among servers whose views a test dictates, because real servers disagree only for moments.</summary>
internal sealed class ScriptedCluster : INodeHost, IDataDirectory
{
    public ScriptedCluster(int size = 3, int replicasPerShard = 0)
    {
        Node = new(this, new() { Kind = NodeKind.Cluster, Topology = "n", Configuration = ["appendonly yes"] }) { IsServerRunning = true };
        Node.SetShape(new(size, 0, replicasPerShard));
    }

    public Node Node { get; }

    /// <summary>Gets the lines of <c>CLUSTER NODES</c> for each node number that responds.</summary>
    public Dictionary<int, string[]> Views { get; } = [];

    /// <summary>Gets the replies that replace the defaults, by node name and command.</summary>
    public Dictionary<string, RespValue> Replies { get; } = [];

    /// <summary>Gets the commands other than queries, each preceded by the name of its node.</summary>
    public List<string> Changes { get; } = [];

    public Dictionary<string, string> Volume { get; } = [];

    /// <summary>Gets the host that stores the files of the node n-2.</summary>
    public ScriptedCluster Second => field ??= new();

    /// <summary>Gets or sets the task that every save returns. The file changes at once.</summary>
    public Task<bool> SaveResult { get; set; } = Task.FromResult(true);

    public int Requests { get; private set; }

    public IReadOnlyList<ClusterNode> View => ClusterNodesReply.Parse(string.Join('\n', Views[1]), Node.Endpoint);

    public string Name => "n-1";

    public NodeAddress Address => GetStatus(1).Address;

    public (string? Machine, string? Zone) Placement => default;

    public Scheduler Clock { get; } = new(seed: 0, trace: null);

    public TimeProvider Time => Clock;

    public string BootId => "boot";

    public string? Password => null;

    public long? MemoryLimit => null;

    public IDataDirectory Files => this;

    /// <summary>Creates a line of <c>CLUSTER NODES</c>.</summary>
    public static string Line(string id, int number, string flags, string slots = "", string master = "-", bool isNamed = true) =>
        $"{id} fd00::{number}:6379@16379{(isNamed ? $",n-{number}" : null)} {flags} {master} 0 0 0 connected {slots}";

    /// <summary>Gives the first nodes the same view, with one line for each of them.</summary>
    public ScriptedCluster Agree(params string[] lines)
    {
        foreach (var (index, own) in lines.Index())
        {
            var myself = own.Replace("master", "myself,master").Replace("slave", "myself,slave");
            Views[index + 1] = [.. lines.Select(line => line == own ? myself : line)];
        }

        return this;
    }

    public Task<ClusterSurvey> SurveyAsync() => ClusterSurvey.ReadAsync(Node, GetStatus(1), new(Node));

    public async Task<NodeStatus?> AskAsync(string node, Request request, TimeSpan timeout)
    {
        Requests++;
        var number = int.Parse(node[2..]);
        return !Views.ContainsKey(number) ? null
            : (number, request.Kind) is (2, RequestKind.MoveFile)
                ? GetStatus(number) with { Result = await MoveFiles.HandleAsync(Second.Node, request.Command) }
            : GetStatus(number);
    }

    public Task<IReadOnlyList<RespValue>?> SendAsync(IReadOnlyList<RedisCommand> commands, TimeSpan timeout) =>
        SendAsync(Node.Endpoint, commands, timeout);

    public Task<IReadOnlyList<RespValue>?> SendAsync(RedisEndpoint server, IReadOnlyList<RedisCommand> commands, TimeSpan timeout)
    {
        Requests++;
        var number = int.Parse(server.Host.Split(':')[^1]);
        return Task.FromResult<IReadOnlyList<RespValue>?>(Views.ContainsKey(number) ? [.. commands.Select(one => Run(number, one))] : null);
    }

    public string DeriveSecret(string purpose) => purpose;

    public string CreateId() => "id";

    public Task DelayAsync(TimeSpan delay, CancellationToken cancellationToken = default)
    {
        Clock.Run((long)delay.TotalMilliseconds);
        return Task.CompletedTask;
    }

    public Task<ServerExit> RunServerAsync(IReadOnlyList<string> settings) => throw new NotSupportedException();

    public void StopServer(bool kill) => throw new NotSupportedException();

    public string? ExplainFailure(string node) => null;

    public Task<bool> IsServingAsync(string node) => Task.FromResult(false);

    public TopologyShape? ReadShape() => Node.Shape;

    public Task<TimeSpan> ConfirmStopAsync() => throw new NotSupportedException();

    public void ReportPrimary(string? node) => throw new NotSupportedException();

    public void ReportHealth(bool isAlive, string? problem) => throw new NotSupportedException();

    public void Log(string message)
    {
    }

    public string? Read(string path) => Volume.GetValueOrDefault(path);

    public long? GetWriteTime(string path) => Volume.ContainsKey(path) ? 1 : null;

    public long GetSize(string path) => Read(path)?.Length ?? 0;

    public IReadOnlyList<string> List(string directory) => [.. Find(directory).Select(path => path[(directory.Length + 1)..])];

    public Task<bool> SaveAsync(string path, string text)
    {
        Volume[path] = text;
        return SaveResult;
    }

    public Task<bool> FlushAsync(string directory, string prefix) => Task.FromResult(true);

    public Task<bool> DeleteAsync(string path) => Task.FromResult(Find(path).TrueForAll(Volume.Remove));

    public Task<bool> MoveAsync(string path, string target) =>
        Task.FromResult(Find(path).TrueForAll(
            file => Volume.Remove(file, out var text) && Volume.TryAdd(target + file[path.Length..], text)));

    private List<string> Find(string path) => [.. Volume.Keys.Where(file => $"{file}/".StartsWith($"{path}/", StringComparison.Ordinal))];

    private bool IsReplica(int number) => Views.GetValueOrDefault(number, []).Any(line => line.Contains("myself,slave"));

    private NodeStatus GetStatus(int number) => new($"n-{number}", new($"fd00::{number}", $"n-{number}", 6379, 16379, 6380))
    {
        Copy = new(IsReplica(number) ? CopyState.Standby : CopyState.Primary, null, default, null) { IsLinked = true, IsSaved = true },
    };

    private RespValue Run(int number, RedisCommand command)
    {
        var text = string.Join(
            ' ', [command.Name, .. Enumerable.Range(0, command.ArgumentCount).Select(at => Encoding.UTF8.GetString(command.Argument(at)))]);
        var answer = text switch
        {
            "CLUSTER NODES" => string.Join('\n', Views[number]),
            "CLUSTER INFO" => "cluster_state:ok",
            "INFO replication" => IsReplica(number) ? "role:slave\nmaster_link_status:up\nmaster_host:fd00::2" : "role:master",
            "INFO server" => "run_id:run",
            "INFO persistence" => "aof_enabled:1\naof_last_bgrewrite_status:ok",
            "DBSIZE" => "0",
            _ => null,
        };
        Changes.AddRange(answer is null ? [$"n-{number} {text}"] : []);
        return Replies.GetValueOrDefault($"n-{number} {text}", RespValue.BulkString(answer ?? "OK"));
    }
}
