using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using System.Text;
using NodeAgent.Core.Messages;
using NodeAgent.Core.Nodes;
using RedisLib;

namespace NodeAgent.Topologies.Sentinel;

/// <summary>Keeps a sentinel's view of the topology in line with the primary's heartbeats.</summary>
internal sealed class SentinelMonitor(Node node)
{
    /// <summary>The factor between the agents' epochs and the sentinels'. It leaves room for the sentinels' own increments.</summary>
    private const long EpochScale = 1000;

    /// <summary>The time after which a requested failover that hasn't happened is abandoned.</summary>
    private static readonly TimeSpan RequestTimeout = Node.HandoverTimeout;

    /// <summary>The shortest interval between two resets. A sentinel needs a moment to discover the nodes again.</summary>
    private static readonly TimeSpan ResetInterval = TimeSpan.FromSeconds(1);

    private readonly string _service = node.Settings.ServiceName;

    /// <summary>The other sentinels. They are remembered, because a reset makes the sentinel forget them.</summary>
    private List<Instance> _peers = [];
    private (RedisEndpoint Primary, string Replica)? _selection;
    private TimeSpan? _requestedAt;
    private TimeSpan? _mismatchSince;
    private TimeSpan? _resetAt;
    private string? _resetFor;
    private TimeSpan _termSeenAt;
    private Task<List<NodeStatus>>? _survey;
    private bool _isIntroduced;

    /// <summary>Gets the time at which the monitored server last replied to the sentinel as a master, or null.</summary>
    public TimeSpan? LastPong { get; private set; }

    /// <summary>Gets the address that the sentinel gives to clients, or null.</summary>
    public RedisEndpoint? Announced { get; private set; }

    public int KnownSentinels { get; private set; }

    private int Quorum => (node.Sentinels.Count / 2) + 1;

    /// <summary>Returns the endpoint of the replica that someone has asked to replace a term's primary, or null.</summary>
    public string? GetSelected(Term term) => _selection is var (primary, replica) && primary == Announce(term.Address) ? replica : null;

    /// <summary>Takes one step, and returns the reason why the sentinel isn't ready, or null.</summary>
    /// <param name="term">The term whose heartbeats are arriving, or null.</param>
    /// <param name="lease">The time without heartbeats after which the primary counts as failed.</param>
    public async Task<string?> ReconcileAsync(Term? term, TimeSpan lease)
    {
        var sentAt = node.Now;
        var replies = await node.SendAsync(
            Command("MASTER"), Command("GET-MASTER-ADDR-BY-NAME"), Command("REPLICAS"), Command("SENTINELS"), Command("CKQUORUM"));
        if (replies is not [var masterReply, var address, var replicasReply, var peersReply, var quorum])
        {
            return "the sentinel doesn't respond";
        }

        node.HasLoaded = true;
        if (masterReply.IsError)
        {
            await (term is null ? Task.CompletedTask : MonitorAsync(term));
            return "waiting for a primary";
        }

        var (master, replicas, peers) = (new Instance(masterReply), Instance.ParseAll(replicasReply), Instance.ParseAll(peersReply));
        (_peers, KnownSentinels) = (peers.Count > 0 ? peers : _peers, peers.Count);
        Announced = address.IsAggregate && address.AsArray() is [var host, var port] ? new(host.AsString(), (int)port.AsInt64()) : null;
        LastPong = master["role-reported"] == "master" ? sentAt - TimeSpan.FromMilliseconds(master.GetNumber("last-ok-ping-reply")) : null;
        _requestedAt = master.HasFlag("force_failover") ? _requestedAt ?? node.Now : null;
        _selection = _requestedAt is not null && replicas.Find(one => one.HasFlag("promoted")) is { } selected
            ? (master.Endpoint, $"{selected.Endpoint}")
            : null;
        if (term is null)
        {
            return node.Now - _termSeenAt > lease ? "the topology has no primary that this sentinel can reach"
                : quorum.IsError ? $"{quorum}"
                : null;
        }

        _termSeenAt = node.Now;
        _mismatchSince = master.Endpoint == Announce(term.Address) ? null : _mismatchSince ?? node.Now;
        if (_mismatchSince is not null)
        {
            await (term.AwaitsSentinel ? Task.CompletedTask : AnnounceAsync(term, master, isOverdue: node.Now - _mismatchSince > lease));
            return node.Now - _mismatchSince > lease ? $"the sentinel doesn't monitor {term.Primary} yet" : null;
        }

        if (master.GetNumber("quorum") != Quorum
            || master.GetNumber("failover-timeout") != (long)node.Settings.FailoverTimeout.TotalMilliseconds)
        {
            await node.RunAsync(Configure());
        }

        await IntroduceAsync(master, peers);
        var isComplete = term.Replicas.All(one => replicas.Exists(known => known.Endpoint == Announce(one)));
        await RediscoverAsync(term, master, replicas, isComplete);
        return quorum.IsError ? $"{quorum}" : isComplete ? null : "the sentinel hasn't discovered all replicas yet";
    }

    /// <summary>Returns a sentinel's ID. It follows from the name, so that the others recognize the sentinel at a new address.</summary>
    [SuppressMessage("Security", "CA5350", Justification = "The hash only provides 40 hexadecimal digits.")]
    public static string GetId(string sentinel) => Convert.ToHexStringLower(SHA1.HashData(Encoding.UTF8.GetBytes(sentinel)));

    /// <summary>Returns whether a peer is unreachable. While a connection attempt hangs, it isn't flagged as disconnected.</summary>
    private static bool IsGone(Instance peer) => peer.HasFlag("disconnected") || peer.HasFlag("s_down");

    private RedisEndpoint Announce(NodeAddress address) => Instance.Announce(address, node.Settings);

    private RedisCommand Command(string name) => RedisCommand.Create("SENTINEL", name, _service);

    private RedisCommand Monitor(RedisEndpoint primary) =>
        RedisCommand.Create("SENTINEL", "MONITOR", _service, primary.Host, primary.Port, Quorum);

    private RedisCommand Configure() => RedisCommand.Create(
        "SENTINEL", "SET", _service,
        "auth-user", Credentials.SentinelUser,
        "auth-pass", SentinelUser.GetPassword(node),
        "quorum", Quorum,
        "down-after-milliseconds", (long)node.Settings.DetectionTime.TotalMilliseconds,
        "failover-timeout", (long)node.Settings.FailoverTimeout.TotalMilliseconds);

    private async Task MonitorAsync(Term term)
    {
        if (await node.RunAsync(Monitor(Announce(term.Address)), Configure()))
        {
            node.Host.Log($"monitoring {term.Primary}");
            _resetAt = node.Now;
        }
    }

    /// <summary>Introduces the other sentinels once after a start. Their own hello messages would take up to two seconds.</summary>
    private async Task IntroduceAsync(Instance master, List<Instance> known)
    {
        if (_isIntroduced || !(_survey ??= node.Peers.AskAsync(node.Sentinels, node.CreateRequest())).IsCompleted)
        {
            return;
        }

        _isIntroduced = true;
        RedisCommand[] hellos =
        [
            .. (await _survey).Where(peer => !known.Exists(one => one["runid"] == GetId(peer.Name)))
                .Select(peer => CreateHello(Announce(peer.Address), GetId(peer.Name), master.Endpoint, master.GetNumber("config-epoch"))),
        ];
        await (hellos.Length > 0 ? node.RunAsync(hellos) : Task.CompletedTask);
    }

    /// <summary>Makes the sentinel switch to a primary, and publish <c>+switch-master</c>.</summary>
    /// <remarks>
    /// The configuration epoch follows from the term, so an agent that hears an outdated primary can't undo a newer switch. It overrides a
    /// higher epoch only after the heartbeats have contradicted the sentinel for longer than a replaced primary could send them.
    /// </remarks>
    private async Task AnnounceAsync(Term term, Instance master, bool isOverdue)
    {
        var epoch = Math.Max(term.Start.Epoch * EpochScale, isOverdue ? master.GetNumber("config-epoch") + 1 : 0);
        if (_peers is not [var peer, ..])
        {
            // A sentinel accepts a new configuration only from another sentinel.
            await node.RunAsync(Command("REMOVE"));
            await MonitorAsync(term);
        }
        else if (epoch > master.GetNumber("config-epoch") && await node.RunAsync(CreateHello(peer, Announce(term.Address), epoch)))
        {
            node.Host.Log($"directing clients to {term.Primary}");
            _resetAt = node.Now;
        }
    }

    /// <summary>Resets a sentinel that misses a replica or lists nodes that are gone. It would never forget them by itself.</summary>
    private async Task RediscoverAsync(Term term, Instance master, List<Instance> replicas, bool isComplete)
    {
        var expected = $"{term.Id} {string.Join(' ', term.Replicas.Select(Announce))}";
        var hasStaleReplica = expected != _resetFor
            && replicas.Exists(known => known.HasFlag("s_down") && !term.Replicas.Any(one => Announce(one) == known.Endpoint));
        var hasRemovedPeer = KnownSentinels >= node.Sentinels.Count && _peers.Exists(IsGone);

        // If a lookup fails, a sentinel stays connected to the name's last address, which another server may have taken.
        var isMistaken = master.GetNumber("s-down-time") > node.Settings.DetectionTime.TotalMilliseconds;
        var isOutdated = _requestedAt is null
            ? !isComplete || hasStaleReplica || hasRemovedPeer || isMistaken
            : node.Now - _requestedAt > RequestTimeout;
        if (isOutdated && !(node.Now - _resetAt < ResetInterval))
        {
            (_resetAt, _resetFor) = (node.Now, hasStaleReplica ? expected : _resetFor);
            _peers = _peers.FindAll(peer => !hasRemovedPeer || !IsGone(peer));
            var epoch = master.GetNumber("config-epoch");

            // After SENTINEL RESET, the sentinel would take up to 10 seconds to ask the master for its replicas.
            var hellos = _peers.Select(peer => CreateHello(peer, master.Endpoint, epoch));
            await node.RunAsync([Command("REMOVE"), Monitor(master.Endpoint), Configure(), .. hellos]);
        }
    }

    /// <summary>Returns the message with which another sentinel introduces itself and its configuration.</summary>
    private RedisCommand CreateHello(Instance sender, RedisEndpoint primary, long epoch) =>
        CreateHello(sender.Endpoint, sender["runid"], primary, epoch);

    private RedisCommand CreateHello(RedisEndpoint sender, string id, RedisEndpoint primary, long epoch) => RedisCommand.Create(
        "PUBLISH", "__sentinel__:hello", $"{sender.Host},{sender.Port},{id},{epoch},{_service},{primary.Host},{primary.Port},{epoch}");
}
