using System.Collections.Concurrent;
using System.Globalization;
using NodeAgent.Core.Nodes;
using NodeAgent.Topologies.Cluster.Observation;
using RedisLib;
using RedisLib.Administration;
using RedisLib.Modes.Cluster;

namespace NodeAgent.Topologies.Cluster.Resizing;

/// <summary>Runs RedisLib's resharding with one set of servers, and cancels it if the shape or the servers change.</summary>
internal sealed class ReshardRun : IProgress<ReshardProgress>
{
    /// <summary>The time to finish the open slots before a node stops. It leaves time for the handover itself.</summary>
    public static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(8);

    /// <summary>The interval at which the core checks whether to cancel, and runs the calls that need its thread.</summary>
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    private readonly ConcurrentDictionary<(RedisEndpoint Node, string Name), string> _originals = new();
    private readonly Node _node;
    private readonly ClusterSurvey _survey;
    private readonly SettingsFile _file;
    private readonly ReshardNodes _nodes;
    private volatile ReshardProgress? _progress;

    public ReshardRun(Node node, ClusterSurvey survey, SettingsFile file, Func<ClusterNodeReport, Task<string?>> handOver)
    {
        (_node, _survey, _file, _nodes) = (node, survey, file, new(node, survey.Servers, handOver));
        foreach (var setting in file.Settings)
        {
            if (survey.Find(setting.Node) is { } server)
            {
                _originals[(server.Endpoint, setting.Name)] = setting.Value;
            }
        }
    }

    /// <summary>Gets a value indicating whether the last error would recur until the data or the configuration changes.</summary>
    public bool IsBlocked { get; private set; }

    /// <summary>Gets a description of the current step, with the number of slots that have moved.</summary>
    public string Step => _progress is not { } progress ? "checking the nodes"
        : progress.TotalSlots == 0 ? UseNames(progress.Step)
        : string.Create(
            CultureInfo.InvariantCulture, $"{UseNames(progress.Step)} ({progress.MovedSlots:N0} of {progress.TotalSlots:N0} slots moved)");

    public IEnumerable<string> Warnings => _progress?.Warnings.Select(UseNames) ?? [];

    void IProgress<ReshardProgress>.Report(ReshardProgress value) => _progress = value;

    /// <summary>Runs an operation, and returns why it didn't finish, or null if it did.</summary>
    /// <param name="shards">The number of masters that should own slots.</param>
    /// <param name="start">Starts the operation.</param>
    /// <param name="getInterruption">Returns a reason to cancel the operation, or null.</param>
    public async Task<string?> RunAsync(int shards, Func<Resharding, CancellationToken, Task> start, Func<string?> getInterruption)
    {
        using var cancellation = new CancellationTokenSource();
        var work = StartAsync(shards, start, cancellation.Token);
        string? interruption = null;
        var lastActive = _node.Now;
        while (!work.IsCompleted)
        {
            lastActive = _node.IsActive ? _node.Now : lastActive;
            if (!_node.IsServerRunning || _node.Now - lastActive > StopTimeout)
            {
                _nodes.Abort();
                return "the slot move continues after this node has restarted";
            }

            interruption ??= getInterruption()
                ?? (!_node.IsActive ? $"pausing the slot move, because {_node.Name} is stopping" : null)
                ?? (_nodes.HasLostNode ? "pausing the slot move, because a node didn't respond" : null);
            if (interruption is not null)
            {
#pragma warning disable MA0042, CA1849 // CancelAsync would run the callbacks on another thread.
                cancellation.Cancel();
#pragma warning restore MA0042, CA1849
            }

            _nodes.RunQueuedCalls();
            await _node.Changed.WaitAsync(work, PollInterval);
        }

        await _nodes.RevokeExportsAsync();
        await _file.RemoveAsync(
            setting => _survey.Find(setting.Node) is { } server && !_originals.ContainsKey((server.Endpoint, setting.Name)));
        foreach (var warning in Warnings)
        {
            _node.Host.Log($"resize: {warning}");
        }

        var failure = await work;
        IsBlocked = failure is RedisAdministrationException { IsPermanent: true };
        return failure is null ? null : failure is OperationCanceledException ? interruption : Describe(failure.Message, shards);
    }

    private async Task<Exception?> StartAsync(int shards, Func<Resharding, CancellationToken, Task> start, CancellationToken token)
    {
        var specification = new TopologySpecification
        {
            DataNodes = [.. _survey.Servers.Select(server => new TopologyNode(server.Endpoint, server.Myself.BusPort))],
            Masters = shards,
            Password = _node.Host.DeriveSecret(Credentials.AgentUser),
        };
        var settings = new TemporarySettings(_nodes, _originals) { Journal = new SettingsJournal(_file, _nodes) };
        RedisEndpoint[] leaving = [.. _survey.Servers.Skip(_survey.Members.Count).Select(server => server.Endpoint)];
        try
        {
            await start(new(_nodes, settings, specification, leaving) { Progress = this }, token);
            return null;
        }
#pragma warning disable CA1031 // An unexpected reply must not end the agent, and with it a server that holds data.
        catch (Exception failure)
#pragma warning restore CA1031
        {
            return failure;
        }
    }

    private string Describe(string error, int shards) =>
        (error.Contains(NodeUsage.Shortage, StringComparison.Ordinal) ? $"the data does not fit in {shards} shards: "
            : IsBlocked ? "the hash slots can't move: "
            : "the slot move failed and will be retried: ") + UseNames(error);

    /// <summary>Replaces the addresses in a message. The longest goes first, because one address can be the end of another.</summary>
    private string UseNames(string message) => _survey.Servers.OrderByDescending(server => $"{server.Endpoint}".Length)
        .Aggregate(message, (text, server) => text.Replace($"{server.Endpoint}", server.Name, StringComparison.Ordinal));
}
