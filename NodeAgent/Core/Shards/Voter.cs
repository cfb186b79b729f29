using NodeAgent.Core.Messages;
using NodeAgent.Core.Nodes;

namespace NodeAgent.Core.Shards;

/// <summary>Saves the claims and floors that other nodes send, and observes each shard's primary. Every node has one.</summary>
internal sealed class Voter(Node node, BallotFile ballots)
{
    /// <summary>The number of heartbeats in the detection time, unless that would make them rarer than the idle interval.</summary>
    private const int HeartbeatsPerDetection = 4;

    private readonly TimeSpan _start = node.Now;
    private readonly SortedDictionary<string, Contact> _contacts = new(StringComparer.Ordinal);

    public TimeSpan HeartbeatInterval { get; } =
        TimeSpan.FromTicks(Math.Min(Node.IdleInterval.Ticks, node.Settings.DetectionTime.Ticks / HeartbeatsPerDetection));

    /// <summary>Gets the time for which a heartbeat counts. A primary can fail just before its next one is due.</summary>
    public TimeSpan Lease => node.Settings.DetectionTime + HeartbeatInterval;

    /// <summary>Gets the terms whose primaries are sending heartbeats and haven't been challenged.</summary>
    public IEnumerable<Term> LiveTerms => _contacts.Values
        .Where(contact => !contact.IsClosed && !contact.HasEnded && node.Now - contact.Time < 2 * HeartbeatInterval)
        .Select(contact => contact.Term)
        .OfType<Term>()
        .Where(term => term.Start.Epoch >= ballots[term.Shard].Epoch);

    /// <summary>Gets a value indicating whether a primary's agent has exited, and this node has saved the floors that it sent.</summary>
    public bool HasPrimaryExited => ballots.IsSaved && _contacts.Values.Any(contact => contact is { IsClosed: true, Term: not null });

    /// <summary>Returns whether a shard's primary has sent a heartbeat within the lease, and isn't known to have stopped.</summary>
    public bool IsPrimaryPresent(string shard) =>
        _contacts.GetValueOrDefault(shard) is { Term: not null, HasEnded: false } contact && GetView(contact) == PrimaryView.Present;

    /// <summary>Handles a request that names a shard, and saves what it has promised before it returns.</summary>
    /// <param name="request">The request.</param>
    /// <param name="canYield">Whether this node can promise not to act as the shard's primary.</param>
    public async Task<Vote> HandleAsync(Request request, bool canYield)
    {
        var shard = request.Shard!;
        var (before, contact) = (ballots[shard], _contacts.GetValueOrDefault(shard));
        var vote = new Vote(before)
        {
            Primary = GetView(contact),
            IsWitness = contact?.Term is not null,
            IsClosed = contact?.IsClosed == true,
        };
        if (request.Ballot is not { } ballot)
        {
            return vote with { IsUnsaved = !ballots.IsSaved };
        }

        var isAccepted = request.Kind switch
        {
            RequestKind.Claim => ballot.Epoch > before.Epoch && (request.IsForced || (canYield && before.Epoch <= request.Replaces)),
            _ => ballot.Epoch > before.Epoch || (ballot.Epoch == before.Epoch && ballot.Primary == before.Primary),
        };
        ballots[shard] = isAccepted ? before.Merge(ballot) : before.Raise(ballot.Floors);
        var isNews = request.Kind != RequestKind.Heartbeat || contact is not { IsClosed: false, HasEnded: false, Term: { } known }
            || !IsSameExceptForWrites(known, request.Term!);
        if (isAccepted && request.Kind != RequestKind.Notice)
        {
            _contacts[shard] = new(request.Sender, node.Now, request.Term);
        }
        else if (request.Kind == RequestKind.Notice && contact?.Primary == request.Sender)
        {
            _contacts[shard] = contact with { HasEnded = true };
        }

        var isSaved = await ballots.SaveAsync();
        if (isNews)
        {
            node.Changed.Raise();
        }

        return vote with { IsAccepted = isAccepted, IsUnsaved = !isSaved };
    }

    /// <inheritdoc cref="IAgent.OnDisconnected"/>
    public void OnDisconnected(string name)
    {
        node.Peers.SetReachable(name, isReachable: false);
        foreach (var (shard, contact) in _contacts.Where(contact => contact.Value.Primary == name).ToList())
        {
            _contacts[shard] = contact with { IsClosed = true };
        }
    }

    private static bool IsSameExceptForWrites(Term left, Term right) =>
        left with { LastWrite = right.LastWrite, Offset = right.Offset, AofSize = right.AofSize, Replicas = right.Replicas } == right
        && left.Replicas.SequenceEqual(right.Replicas);

    private PrimaryView GetView(Contact? contact) =>
        node.Now - (contact?.Time ?? _start) > Lease ? PrimaryView.Silent
        : contact is { IsClosed: true } ? PrimaryView.Exited
        : PrimaryView.Present;

    /// <summary>Holds the last claim or heartbeat that this node accepted for a shard. A claim has no term.</summary>
    private sealed record Contact(string Primary, TimeSpan Time, Term? Term)
    {
        public bool IsClosed { get; init; }

        /// <summary>Gets a value indicating whether the primary has reported that it stepped down, or that its server exited.</summary>
        public bool HasEnded { get; init; }
    }
}
