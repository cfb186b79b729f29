using NodeAgent.Core.Messages;
using NodeAgent.Core.Nodes;
using RedisLib;

namespace NodeAgent.Core.Shards;

/// <summary>Holds what a data node knows about its shard and its own server, whichever role it has.</summary>
internal sealed class Shard
{
    /// <summary>The time for a node to save a ballot and reply. It allows for a slow disk.</summary>
    public static readonly TimeSpan SaveTimeout = TimeSpan.FromSeconds(4);

    /// <summary>The interval at which a step that blocks writes checks whether it's complete.</summary>
    public static readonly TimeSpan UrgentInterval = TimeSpan.FromMilliseconds(10);

    /// <summary>The number of nodes that can have distinct epochs in one second. Redis recommends no larger cluster.</summary>
    private const long EpochsPerSecond = 1000;

    private readonly Func<NodeStatus> _describeNode;
    private TimeSpan _successorExpiry;

    public Shard(Node node, ShardRules rules, Func<NodeStatus> describeNode)
    {
        (Node, Rules, _describeNode) = (node, rules, describeNode);
        Ballots = new(node.Host.Files);
        Voter = new(node, Ballots);
        Persistence = new(node);
        Copy = new(node, Persistence, Ballots);
        Gate = new(node);

        // In a local run, the AppHost saves whether the topology is retired, and passes that in the configuration.
        node.IsReadOnly |= Ballots.IsRetired && node.Settings.Local is null;
    }

    public Node Node { get; }

    public ShardRules Rules { get; }

    public BallotFile Ballots { get; }

    public Voter Voter { get; }

    public Persistence Persistence { get; }

    public Copy Copy { get; }

    public WriteGate Gate { get; }

    /// <summary>Gets the server's state at the last poll, or null if it didn't reply.</summary>
    public ServerState? Server { get; private set; }

    /// <summary>Gets the time of the server's last reply to a poll.</summary>
    public DateTimeOffset RepliedAt { get; private set; }

    public CopyState State { get; set; }

    /// <summary>Gets or sets the term of which this node is the primary, or null.</summary>
    public Term? Term { get; set; }

    /// <summary>Gets or sets a value indicating whether an operator has chosen another node's data over this one's.</summary>
    public bool MustYield { get; set; }

    /// <inheritdoc cref="CopyStatus.Wait"/>
    public DataWait? Wait { get; set; }

    /// <summary>Gets the replica that this former primary is handing its role to, or null.</summary>
    public string? Successor { get => Node.Now < _successorExpiry ? field : null; private set; }

    /// <summary>Gets or sets the time until which a sentinel is expected to announce this node's promotion.</summary>
    public TimeSpan SentinelDeadline { get; set; }

    /// <summary>Gets or sets the reason why the node isn't ready, or null.</summary>
    public string? Problem
    {
        get;
        set
        {
            var isChange = field is null != value is null;
            field = value;
            if (isChange)
            {
                Node.Changed.Raise();
            }
        }
    } = "the server is starting";

    public bool IsPromotedByHand => State == CopyState.Standby && Server is { } server && Rules.IsPromotedByHand(server, Gate);

    public void SetSuccessor(string? name, TimeSpan duration) => (Successor, _successorExpiry) = (name, Node.Now + duration);

    /// <summary>Notes the number of data nodes, including those that a shrink hasn't removed yet.</summary>
    public void NoteServerCount(Term term) => Ballots.ServerCount = Math.Max(Node.Servers.Count, term.Replicas.Count + 1);

    /// <summary>Runs any commands, and then polls the server. Returns null if it doesn't reply, or rejects a command.</summary>
    public async Task<ServerState?> PollAsync(params RedisCommand[] commands)
    {
        var replies = await Node.SendAsync([.. commands, .. ServerState.Commands]);
        var server = Server = ServerState.Parse(replies);
        if (server is not null)
        {
            RepliedAt = Node.Host.Time.GetUtcNow();
            Copy.Observe(server);
        }

        return server is null || replies!.Take(commands.Length).Any(reply => reply.IsError) ? null : server;
    }

    /// <summary>Returns the password with which replicas connect to a term's primary.</summary>
    public string GetReplicaPassword(Term term) => Node.Host.DeriveSecret($"{Credentials.ReplicaUser} {term.Key}");

    /// <summary>Sends a request to the shard's data nodes, its voters and any other nodes. The replies include this node's own.</summary>
    public async Task<List<NodeStatus>> AskAllAsync(Request request, params IEnumerable<string?> others)
    {
        var own = Voter.HandleAsync(request, canYield: true);

        // A node that a shrink is removing may have become the primary while this one was down.
        var removed = Ballots.ServerCount > Node.Servers.Count
            ? Node.GetServers(Math.Max(Ballots.ServerCount, Node.Shape.Servers)).Except(Node.Servers)
            : [];
        string?[] named = [.. others, Ballots[request.Shard!].Primary, Copy.Source, .. removed];
        var replies = await Node.Peers.AskAsync(
            Rules.Members.Concat(Rules.Voters).Concat(named.OfType<string>()), request, request.Ballot is null ? null : SaveTimeout);
        replies.Add(_describeNode() with { Copy = Describe(), Vote = Rules.Adjust(await own, Node.Name) });
        return Rules.Filter(request.Shard!, replies);
    }

    /// <summary>Returns an epoch for a claim. It ends with the node's number, so that two nodes never claim the same one.</summary>
    /// <param name="newest">The highest epoch that is known.</param>
    /// <param name="followsClock">Whether the epoch is at least the current time, so that it also outranks unreachable nodes.</param>
    public long CreateEpoch(long newest, bool followsClock = true)
    {
        var second = Math.Max((newest / EpochsPerSecond) + 1, followsClock ? Node.Host.Time.GetUtcNow().ToUnixTimeSeconds() : 0);
        return (second * EpochsPerSecond) + (long.Parse(Node.Name.AsSpan(Node.Name.LastIndexOf('-') + 1)) % EpochsPerSecond);
    }

    public CopyStatus Describe()
    {
        var mayAcceptWrites = State is CopyState.Primary or CopyState.Candidate;
        var state = (State, Server) switch
        {
            (CopyState.Loading, _) => State,
            _ when !Node.IsServerRunning => CopyState.Unfit,
            (_, null) => mayAcceptWrites ? CopyState.Unresponsive : CopyState.Unfit,
            _ when IsPromotedByHand => CopyState.Candidate,
            (CopyState.Standby, { HasDiskError: true }) => CopyState.Unfit,
            (CopyState.Standby, { IsLoading: true }) => CopyState.Loading,
            _ => State,
        };
        return Copy.Describe(state) with
        {
            ServerId = Rules.ServerId,
            IsLinked = Node.IsServerRunning && Copy.IsSynchronized && Server is { IsLinkUp: true },
            IsOpen = state == CopyState.Primary && Gate.IsOpen && Server is { HasDiskError: false },
            IsSurplus = !Node.IsMember,
            Priority = Rules.CanTakeOver ? Server?.Priority ?? 1 : 0,
            Successor = Successor,
            Term = state == CopyState.Primary ? Term : null,
            Wait = state == CopyState.Standby ? Wait : null,
        };
    }
}
