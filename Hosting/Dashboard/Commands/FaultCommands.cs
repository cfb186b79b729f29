using System.Globalization;
using RedisTopologies.Hosting.Control;
using RedisTopologies.Hosting.Control.Status;
using RedisTopologies.Hosting.Network.Faults;

namespace RedisTopologies.Hosting.Dashboard.Commands;

/// <summary>Adds the commands that inject and heal network faults to a topology and its nodes.</summary>
internal static class FaultCommands
{
    public const string Partition = "partition";
    public const string Heal = "heal";
    public const string Split = "split";
    public const string CutOneWay = "cut-one-way";
    public const string CutOffClients = "cut-off-clients";
    public const string AddLatency = "add-latency";
    public const string AddReplicationLag = "add-replication-lag";
    public const string LimitBandwidth = "limit-bandwidth";
    public const string ResetConnections = "reset-connections";
    public const string DropReply = "drop-reply";

    private const string AllPeers = "all";

    public static void AddToTopology(IResourceBuilder<RedisTopologyResource> builder, RunningTopology topology)
    {
        if (!topology.Resource.Settings.FaultInjection)
        {
            return;
        }

        if (topology.Plan.Shape.Nodes > 1)
        {
            builder.AddCommand(
                Split,
                "Split into two sides",
                context => InjectAsync(context, topology, () => new NetworkFault.Partition([.. GetText(context, "nodes")
                    .Split([',', ' '], StringSplitOptions.RemoveEmptyEntries).Distinct(StringComparer.Ordinal)])),
                new CommandOptions
                {
                    Description = "Partitions the listed nodes from all other nodes. Clients can still connect to both sides.",
                    IconName = "ArrowSplit",
                    Arguments = [Input("nodes", "Nodes on one side, separated by commas", InputType.Text, value: null)],
                    UpdateState = TopologyCommands.WhenRunning,
                });
        }

        builder.AddCommand(Heal, "Heal network", _ => HealAsync(topology, node: null), new CommandOptions
        {
            Description = "Ends all injected network faults.",
            IconName = "PlugConnected",
            UpdateState = WhenFaulted,
        });
    }

    public static void AddToNode(IResourceBuilder<IRedisNodeResource> builder, RunningTopology topology)
    {
        var node = builder.Resource.Name;
        void Add(string name, string display, string icon, string description, Func<ExecuteCommandContext, NetworkFault> create,
            params InteractionInput[] inputs) => builder.AddCommand(
            name,
            display,
            context => InjectAsync(context, topology, () => create(context)),
            new() { Description = description, IconName = icon, Arguments = inputs, UpdateState = NodeCommands.WhenRunning });

        if (topology.Resource.Settings.FaultInjection || ICustomCommands.For(topology.Resource).SelfPartition is not null)
        {
            AddPartitionAndHeal(builder, topology);
        }

        if (!topology.Resource.Settings.FaultInjection)
        {
            return;
        }

        if (topology.Plan.Shape.Nodes > 1)
        {
            Add(CutOneWay, "Cut one direction", "ArrowRight", "Holds back what this node sends to a peer. It still receives.",
                context => new NetworkFault.OneWayCut(node, GetText(context, "to") is not AllPeers and var to ? to : null),
                new InteractionInput
                {
                    Name = "to",
                    Label = "Receiver",
                    InputType = InputType.Choice,
                    Value = AllPeers,
                    Options = [new(AllPeers, "All peers"), .. topology.Plan.Nodes.Select(other => other.Name).Except([node])
                        .Select(other => KeyValuePair.Create(other, other))],
                });
        }

        if (topology.Plan.Shape.HasReplicas && !builder.Resource.IsSentinel)
        {
            Add(AddReplicationLag, "Add replication lag", "History",
                "Delays the data that this node replicates to others. If the node is killed, the delayed data is lost.",
                context => new NetworkFault.ReplicationLag(node, GetDelay(context)), DelayInput("200"));
        }

        Add(CutOffClients, "Cut off clients", "PersonProhibited", "Holds back all traffic between this node and clients, but not peers.",
            _ => new NetworkFault.ClientCut(node));
        Add(AddLatency, "Add latency", "Timer", "Delays everything that this node sends to clients and peers.",
            context => new NetworkFault.Latency(node, GetDelay(context)), DelayInput("100"));
        Add(LimitBandwidth, "Limit bandwidth", "Gauge", "Limits the total rate of the traffic to and from this node.",
            context => new NetworkFault.BandwidthLimit(node, GetNumber(context, "kilobytes") * 1024L),
            Input("kilobytes", "KiB per second", InputType.Number, "64"));
        Add(DropReply, "Drop a reply", "MailDismiss",
            "Lets this node run a client's command, but resets the connection instead of delivering the reply.",
            context => new NetworkFault.DropReply(node, GetText(context, "command"), GetNumber(context, "count")),
            Input("command", "Command", InputType.Text, "INCR"), Input("count", "Number of replies", InputType.Number, "1"));
        builder.AddCommand(ResetConnections, "Reset connections", context => ResetAsync(context, topology, node), new CommandOptions
        {
            Description = "Resets every connection to and from this node. Clients and peers can reconnect immediately.",
            IconName = "ArrowReset",
            UpdateState = NodeCommands.WhenRunning,
        });
    }

    private static void AddPartitionAndHeal(IResourceBuilder<IRedisNodeResource> node, RunningTopology topology)
    {
        node.AddCommand(Partition, "Partition from peers", context => PartitionAsync(context, topology, node.Resource), new CommandOptions
        {
            Description = "Simulates a network partition between this node and its peers. Clients can still connect to the node.",
            ConfirmationMessage = $"Partition {node.Resource.Name} from its peers? {topology.Resource.PartitionWarning}",
            IconName = "PlugDisconnected",
            UpdateState = context => IsPartitioned(context) ? ResourceCommandState.Hidden : NodeCommands.WhenRunning(context),
        });
        node.AddCommand(Heal, "Heal", context => HealNodeAsync(context, topology, node.Resource), new CommandOptions
        {
            Description = "Ends the injected network faults that affect this node.",
            IconName = "PlugConnected",
            UpdateState = WhenFaulted,
        });
    }

    private static async Task<ExecuteCommandResult> PartitionAsync(
        ExecuteCommandContext context, RunningTopology topology, IRedisNodeResource node)
    {
        var fault = new NetworkFault.Partition(node.Name) { EndsOnRestart = true };
        var result = await InjectAsync(context, topology, () => fault).ConfigureAwait(false);
        return !result.Success && ICustomCommands.For(topology.Resource).SelfPartition is { } partition
            ? await partition(topology, node, true, context.CancellationToken).ConfigureAwait(false)
            : result;
    }

    private static Task<ExecuteCommandResult> HealNodeAsync(
        ExecuteCommandContext context, RunningTopology topology, IRedisNodeResource node) =>
        topology.Controller.Faults.GetFaults(node.Name).Count == 0 && ICustomCommands.For(topology.Resource).SelfPartition is { } partition
            ? partition(topology, node, false, context.CancellationToken)
            : HealAsync(topology, node.Name);

    private static bool IsPartitioned(UpdateCommandStateContext context) =>
        NodeCommands.GetProperty(context.ResourceSnapshot, NodeStatus.PartitionedProperty) is not null;

    private static ResourceCommandState WhenFaulted(UpdateCommandStateContext context) =>
        IsPartitioned(context) || NodeCommands.GetProperty(context.ResourceSnapshot, NodeStatus.FaultsProperty) is not null
            ? ResourceCommandState.Enabled
            : ResourceCommandState.Hidden;

    private static InteractionInput DelayInput(string value) => Input("milliseconds", "Delay in milliseconds", InputType.Number, value);

    private static InteractionInput Input(string name, string label, InputType type, string? value) =>
        new() { Name = name, Label = label, InputType = type, Value = value, Required = value is null };

    private static string GetText(ExecuteCommandContext context, string name) =>
        context.Arguments.TryGetByName(name, out var input) && input.Value?.Trim() is { Length: > 0 } value
            ? value
            : throw new DistributedApplicationException($"The argument '{name}' is required.");

    private static int GetNumber(ExecuteCommandContext context, string name) =>
        int.TryParse(GetText(context, name), NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? number
            : throw new DistributedApplicationException($"The argument '{name}' must be a whole number from 1 to {int.MaxValue}.");

    private static TimeSpan GetDelay(ExecuteCommandContext context) => TimeSpan.FromMilliseconds(GetNumber(context, "milliseconds"));

    private static Task<ExecuteCommandResult> InjectAsync(
        ExecuteCommandContext context, RunningTopology topology, Func<NetworkFault> create) => RunAsync(
        topology,
        async faults => (await faults.InjectAsync(create(), context.CancellationToken).ConfigureAwait(false)).Fault.Description);

    private static Task<ExecuteCommandResult> ResetAsync(ExecuteCommandContext context, RunningTopology topology, string node) => RunAsync(
        topology,
        async faults => $"Reset {await faults.ResetConnectionsAsync(node, context.CancellationToken).ConfigureAwait(false)} "
            + $"connections of {node}");

    private static Task<ExecuteCommandResult> HealAsync(RunningTopology topology, string? node) =>
        RunAsync(topology, async faults => (await faults.HealAsync(node).ConfigureAwait(false)).Count > 0
            ? $"The network faults of {node ?? topology.Name} have ended"
            : $"{node ?? topology.Name} has no network faults");

    private static async Task<ExecuteCommandResult> RunAsync(RunningTopology topology, Func<FaultInjector, Task<string>> run)
    {
        try
        {
            return CommandResults.Success(await run(topology.Controller.Faults).ConfigureAwait(false));
        }
        catch (DistributedApplicationException failure)
        {
            return CommandResults.Failure(failure.Message);
        }
    }
}
