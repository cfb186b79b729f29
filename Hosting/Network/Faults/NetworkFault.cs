using System.Globalization;
using RedisTopologies.Hosting.Network.Relay;

namespace RedisTopologies.Hosting.Network.Faults;

/// <summary>Identifies one direction of a connection by the sender and the receiver of its bytes, whichever of them dialed.</summary>
/// <param name="From">The name of the sending node, or null for a client.</param>
/// <param name="To">The name of the receiving node, or null for a client.</param>
/// <param name="CanReplicate">Whether the connection is between two data nodes, on the port that carries replication.</param>
internal readonly record struct Link(string? From, string? To, bool CanReplicate = false)
{
    public bool HasClient => From is null || To is null;

    public Link Reversed => this with { From = To, To = From };

    public bool Touches(string node) => From == node || To == node;
}

/// <summary>Describes a network fault: which links it affects, and what it does to them. These types perform no I/O.</summary>
/// <param name="Nodes">The nodes that the fault names. Healing any of them ends the fault.</param>
internal abstract record NetworkFault(IReadOnlyList<string> Nodes)
{
    /// <summary>The longest delay. It exceeds every failure detection timeout of a local topology.</summary>
    public static readonly TimeSpan MaxDelay = TimeSpan.FromMinutes(1);

    /// <summary>Gets a phrase that describes the fault, such as <c>cache-1 is partitioned from its peers</c>.</summary>
    public abstract string Description { get; }

    /// <summary>Gets a message that explains why the fault's arguments are invalid, or null if they are valid.</summary>
    public virtual string? Error => null;

    /// <summary>Gets a value indicating whether the fault ends when one of its nodes starts.</summary>
    public bool EndsOnRestart { get; init; }

    /// <summary>Joins the descriptions of faults. Returns null if there are none.</summary>
    public static string? Describe(IEnumerable<NetworkFault> faults) =>
        string.Join("; ", faults.Select(fault => fault.Description)) is { Length: > 0 } text ? text : null;

    /// <summary>Returns the combined rule that the faults impose on a link.</summary>
    public static LinkRule GetRule(IEnumerable<NetworkFault> faults, Link link) =>
        faults.Where(fault => fault.Affects(link)).Aggregate(LinkRule.Open, (rule, fault) => fault.Apply(rule));

    /// <summary>Determines whether the fault applies to a link. A node's connections to itself are never affected.</summary>
    public bool Affects(Link link) => link.From != link.To && Matches(link);

    /// <summary>Changes the bytes that a caller sends on an affected link.</summary>
    public virtual void Alter(Span<byte> requests)
    {
    }

    protected abstract bool Matches(Link link);

    protected virtual LinkRule Apply(LinkRule rule) => rule with { IsHeld = true };

    private static string? ValidateDelay(TimeSpan delay) => delay >= TimeSpan.FromMilliseconds(1) && delay <= MaxDelay
        ? null
        : string.Create(CultureInfo.InvariantCulture, $"The delay must be from 1 to {MaxDelay.TotalMilliseconds} milliseconds.");

    protected static string Format(TimeSpan delay) => string.Create(CultureInfo.InvariantCulture, $"{delay.TotalMilliseconds:0} ms");

    /// <summary>Separates one or more nodes from all other nodes. Clients can still reach both sides.</summary>
    internal sealed record Partition(params IReadOnlyList<string> Nodes) : NetworkFault(Nodes)
    {
        public override string Description => Nodes is [var only]
            ? $"{only} is partitioned from its peers"
            : $"{string.Join(", ", Nodes)} are partitioned from the other nodes";

        public override string? Error => Nodes.Count == 0 ? "Specify at least one node." : null;

        protected override bool Matches(Link link) =>
            link is { From: { } from, To: { } to } && Nodes.Contains(from) != Nodes.Contains(to);
    }

    /// <summary>Holds back what one node sends to another node, or to all of its peers if <paramref name="To"/> is null.</summary>
    internal sealed record OneWayCut(string From, string? To = null) : NetworkFault(To is null ? [From] : [From, To])
    {
        public override string Description => $"traffic from {From} to {To ?? "its peers"} is cut";

        public override string? Error => From == To ? "The sender and the receiver must be different nodes." : null;

        protected override bool Matches(Link link) => link.From == From && link.To is not null && (To is null || link.To == To);
    }

    /// <summary>Separates a node from clients. Its peers can still reach it.</summary>
    internal sealed record ClientCut(string Node) : NetworkFault([Node])
    {
        public override string Description => $"{Node} is cut off from clients";

        protected override bool Matches(Link link) => link.HasClient && link.Touches(Node);
    }

    /// <summary>Delays everything that a node sends, which adds the delay to each round trip with its clients and peers.</summary>
    internal sealed record Latency(string Node, TimeSpan Delay) : NetworkFault([Node])
    {
        public override string Description => $"{Node} has {Format(Delay)} of added latency";

        public override string? Error => ValidateDelay(Delay);

        protected override bool Matches(Link link) => link.From == Node;

        protected override LinkRule Apply(LinkRule rule) => rule with { Delay = rule.Delay + Delay };
    }

    /// <summary>Delays the replication traffic that a node sends. If the node exits, the delayed data is lost.</summary>
    internal sealed record ReplicationLag(string Node, TimeSpan Delay) : NetworkFault([Node])
    {
        public override string Description => $"replication from {Node} lags by {Format(Delay)}";

        public override string? Error => ValidateDelay(Delay);

        protected override bool Matches(Link link) => link.From == Node && link.CanReplicate;

        protected override LinkRule Apply(LinkRule rule) => rule with { Delay = rule.Delay + Delay, DiscardsOnClose = true };
    }

    /// <summary>Limits the total rate of the traffic to and from a node.</summary>
    internal sealed record BandwidthLimit(string Node, long BytesPerSecond) : NetworkFault([Node])
    {
        /// <summary>The lowest limit. The heartbeats between nodes alone need about this much.</summary>
        public const int MinBytesPerSecond = 1024;

        private readonly Throttle _throttle = new(BytesPerSecond);

        public override string Description =>
            string.Create(CultureInfo.InvariantCulture, $"{Node} is limited to {BytesPerSecond / 1024.0:0.#} KiB/s");

        public override string? Error => BytesPerSecond < MinBytesPerSecond ? "The bandwidth must be at least 1 KiB per second." : null;

        protected override bool Matches(Link link) => link.Touches(Node);

        protected override LinkRule Apply(LinkRule rule) =>
            rule.Throttle?.BytesPerSecond <= BytesPerSecond ? rule : rule with { Throttle = _throttle };
    }

    /// <summary>
    /// Delivers a client's command to a node, but resets the connection instead of delivering the reply. The fault ends after it has
    /// dropped <paramref name="Count"/> replies.
    /// </summary>
    internal sealed record DropReply(string Node, string Command, int Count = 1) : NetworkFault([Node])
    {
        public const int MaxCount = 1000;

        private const int MaxCommandLength = 64;

        public override string Description =>
            $"{Node} drops {(Count == 1 ? "the next reply" : $"the next {Count} replies")} to {Command.ToUpperInvariant()}";

        public override string? Error =>
            Command.Length is 0 or > MaxCommandLength || !Command.All(one => char.IsAsciiLetterOrDigit(one) || one is '.' or '_' or '-')
                ? "The command must be a single command name without arguments, such as INCR."
                : Count is < 1 or > MaxCount ? $"The count must be from 1 to {MaxCount}." : null;

        protected override bool Matches(Link link) => link.From is null && link.To == Node;

        protected override LinkRule Apply(LinkRule rule) => rule;
    }
}
