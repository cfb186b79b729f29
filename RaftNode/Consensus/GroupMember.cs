using System.Collections.Concurrent;
using System.Net;
using Microsoft.Extensions.Logging;
using RaftNode.Network;
using RaftNode.Observability;
using RaftNode.Persistence.ConsensusLog;
using RaftNode.Persistence.ConsensusLog.Disks;
using RaftNode.Persistence.ConsensusLog.Snapshots;
using RaftNode.Persistence.Rdb;
using RaftNode.Raft;
using RaftNode.Raft.Membership;
using RaftNode.Transport;
using RedisLib;

namespace RaftNode.Consensus;

/// <summary>A server's part in a Raft group: whether it has one, how it comes to one, and what it knows of it.</summary>
/// <remarks>All of it runs on the thread of the event loop; what takes longer runs elsewhere and comes back to it.</remarks>
internal sealed class GroupMember : IDisposable
{
    private const string NotJoined = "ERR failed to connect to cluster for join";

    /// <summary>A disk that was full is tried again so much later.</summary>
    private static readonly TimeSpan DiskRetry = TimeSpan.FromSeconds(1);

    private readonly GroupSettings _settings;
    private readonly Func<MemberEndpoints> _endpoints;
    private readonly Func<string> _dataFolder;
    private readonly IGroupEnvironment _environment;
    private readonly TimeProvider _time;
    private readonly ILogger _log;
    private readonly long _start;
    private readonly ConcurrentQueue<Action> _posted = new();
    private readonly CancellationTokenSource _ending = new();
    private readonly OwnAddress _address;
    private IGroupData _data = null!;
    private ActiveMember? _active;
    private IDisk? _disk;
    private IPeers? _peers;
    private HostAndPort _peerAddress;
    private IGroupLog? _writer;
    private LogIdentity _identity;
    private TimeSpan? _reopensAt;
    private CancellationTokenSource? _joining;
    private bool _wasRemoved;

    /// <summary>Makes it; <see cref="Open"/> finds out whether the server is a member already.</summary>
    public GroupMember(
        GroupSettings settings, Func<MemberEndpoints> endpoints, Func<string> dataFolder, IGroupEnvironment environment, TimeProvider time, ILogger log)
    {
        _settings = settings;
        _endpoints = endpoints;
        _dataFolder = dataFolder;
        _environment = environment;
        _time = time;
        _log = log;
        _start = time.GetTimestamp();
        _address = new OwnAddress(this, EndpointsNow, () => _disk!, Post, log, _ending.Token);
    }

    /// <summary>Whether the server takes part in a group, or is to.</summary>
    public bool IsOn => _settings.IsOn;

    public GroupPhase Phase => _wasRemoved ? GroupPhase.Removed
        : _joining is not null ? GroupPhase.Joining
        : _active is { } active ? (active.IsLoading ? GroupPhase.Loading : GroupPhase.Up)
        : _reopensAt is null ? GroupPhase.None
        : GroupPhase.Loading;

    /// <summary>This member's number; 0 while it is none.</summary>
    public ulong Id => _identity.MemberId;

    public UInt128 ClusterId => _identity.ClusterId;

    /// <summary>The core and all around it; null while there is none.</summary>
    public ActiveMember? Active => _active;

    /// <summary>The members as far as this one knows.</summary>
    public MemberSet Members => _active?.Core.Members ?? MemberSet.Empty;

    /// <summary>The leader, or null where none is known.</summary>
    public Member? Leader => _active is { } active && active.Core.Leader != 0 ? active.Core.Members.Find(active.Core.Leader) : null;

    /// <summary>The member that is a master to clients: the leader, once it executes commands. Null where none is known.</summary>
    public Member? Master => Leader is { } leader && (leader.Id != Id || IsServing) ? leader : null;

    /// <summary>Whether this server is a replica to clients. One that is no member yet is one too: it takes no writes.</summary>
    public bool IsReplica => IsOn && !IsServing;

    /// <summary>Whether the master takes writes and changes of members.</summary>
    public bool HasReadyMaster => Master is not null && _active!.Core.HasEstablishedLeader;

    public long Term => _active?.Core.Term ?? 0;

    public long CommitIndex => _active?.Core.Commit ?? 0;

    /// <inheritdoc cref="IPeers.Exclusion"/>
    public string? Exclusion => _peers?.Exclusion;

    /// <summary>Whether commands on data are executed here: it leads, and has all of the log.</summary>
    public bool IsServing => _active?.IsServing == true;

    /// <summary>Whether more changes may be executed now.</summary>
    public bool MayWrite => _active?.MayWrite == true;

    /// <summary>Whether the next round should go on at once.</summary>
    public bool HasMore => _active?.HasMore == true;

    /// <summary>Statistics of the log on the disk; null while there is none.</summary>
    public LogStatistics? LogStatistics => _writer?.Statistics;

    /// <summary>Statistics of the connections with the other members.</summary>
    public IReadOnlyList<Transport.Statistics.PeerStatistics> PeerStatistics => _peers?.Statistics ?? [];

    /// <summary>The time from now until something is to be done by the clock.</summary>
    public TimeSpan? NextDeadline
    {
        get
        {
            var next = _active?.NextDeadline ?? _reopensAt;
            return next is { } deadline ? deadline - Now : null;
        }
    }

    private TimeSpan Now => _time.GetElapsedTime(_start);

    private TimeSpan JoinLimit => TimeSpan.FromMilliseconds(_settings.JoinMilliseconds);

    private string Folder => Path.Combine(_dataFolder(), _settings.FolderName);

    /// <summary>Whether a token of the poller is one of the connections with others.</summary>
    public static bool Owns(int token) => PeerTransport.Owns(token);

    /// <summary>Goes on as the member that the server was, with its data; nothing where it was none.</summary>
    /// <exception cref="LogException">The folder is not to be used: the message says what to do.</exception>
    /// <exception cref="RdbException">No snapshot can be loaded.</exception>
    /// <exception cref="IOException">A file cannot be read, or the port is somebody else's.</exception>
    public void Open(IGroupData data)
    {
        _data = _environment.Around(data);
        if (!IsOn)
        {
            return;
        }

        _disk = _environment.OpenDisk(Folder);
        if (IdentityFile.Read(_disk) is { } identity)
        {
            Activate(identity, founding: null, known: null);
        }
    }

    /// <summary>Makes the server the first and only member of a new group.</summary>
    /// <returns>Null, or the error: nothing has happened then.</returns>
    public string? Found(UInt128 clusterId)
    {
        var endpoints = _endpoints();
        var id = (ulong)Math.Max(1, _settings.Id);
        return Found(clusterId, id, MemberSet.Of([new Member(id, endpoints.Peer, endpoints.Client, MemberRole.Voter)]));
    }

    /// <summary>Makes the server one of the first members of a new group, all of whom are told the same.</summary>
    /// <returns>Null, or the error: nothing has happened then.</returns>
    public string? Found(UInt128 clusterId, ulong id, MemberSet members) => TryActivate(new LogIdentity(clusterId, id), members, known: null);

    /// <summary>Has a group take the server in. An earlier attempt ends: its addresses may have been wrong.</summary>
    /// <param name="addresses">Client addresses of members.</param>
    /// <param name="done">Told null when it is a member, or the error.</param>
    public void Join(IReadOnlyList<HostAndPort> addresses, Action<string?> done)
    {
        var endpoints = _endpoints();
        var command = RedisCommand.Create("RAFT.NODE", "ADD", _settings.Id, endpoints.Peer.ToString(), endpoints.Client.ToString());
        var request = new GroupRequest<Joined>(endpoints.Password, command, Joined.Read) { RequiresSamePassword = true };
        _joining?.Cancel();
        var joining = _joining = CancellationTokenSource.CreateLinkedTokenSource(_ending.Token);
        _ = Task.Run(async () =>
        {
            var joined = await request.AskAsync(addresses, JoinLimit, _log.JoinFailed, joining.Token).ConfigureAwait(false);
            Post(() => EndJoin(joining, joined, done));
        });
    }

    /// <summary>
    /// Has a member find its group that hears of no leader, since it and the others have moved: it tells one of them where it is, and is connected with.
    /// </summary>
    /// <param name="addresses">Client addresses of members.</param>
    /// <param name="done">Told null when one was told, or the error.</param>
    public void Rejoin(IReadOnlyList<HostAndPort> addresses, Action<string?> done) =>
        _address.Tell(addresses, EndpointsNow(), JoinLimit, told => done(told.Answer is null ? ProblemOf(told) : null));

    /// <summary>Whether clients reach this very server at an address.</summary>
    public bool IsOwn(HostAndPort address) =>
        _endpoints().Client is var own && address.Port == own.Port
        && (address.Host == own.Host || (IPAddress.TryParse(address.Host, out var ip) ? IPAddress.IsLoopback(ip) : address.Host == "localhost"));

    /// <summary>Another member may be at this address, whatever the log says. It proves who it is when it is connected with.</summary>
    public void MayBeAt(ulong id, HostAndPort address) => _peers?.MayBeAt(id, address);

    /// <summary>Makes the server the member that a group has taken in.</summary>
    /// <returns>Null, or the error.</returns>
    public string? Enter(Joined joined) => TryActivate(new LogIdentity(joined.ClusterId, joined.Id), founding: null, joined.Members);

    /// <summary>Serves a connection that is ready.</summary>
    public void Ready(int token, Readiness readiness) => _peers?.Ready(token, readiness, Now);

    /// <summary>Takes what a command has changed.</summary>
    public void Take(Commands.Effects effects, long time) => _active?.Take(effects, time);

    /// <inheritdoc cref="ActiveMember.Read"/>
    public long Read(bool mayUseLease) => _active?.Read(Now, mayUseLease) ?? 0;

    /// <inheritdoc cref="ActiveMember.AgeAt"/>
    public TimeSpan? DataAge => _active?.AgeAt(Now);

    /// <inheritdoc cref="ActiveMember.Change"/>
    public ChangeRefusal Change(MembersChange change) => _active?.Change(change, _data.Now) ?? ChangeRefusal.NotLeader;

    /// <summary>Hands the lead over.</summary>
    /// <param name="target">To whom; 0 for the member that is furthest.</param>
    /// <param name="done">Told null when the target leads, or the error.</param>
    public void Transfer(ulong target, Action<string?> done) => _active?.Transfer(target, _data.Now, Now, done);

    /// <summary>Returns the index up to which another member's log is known to be the leader's.</summary>
    public long MatchOf(ulong id) => _active?.MatchOf(id) ?? 0;

    /// <summary>Whether messages can be sent to another member.</summary>
    public bool IsConnected(ulong id) => _active?.IsConnected(id) == true;

    /// <summary>Does what is to be done in a round.</summary>
    /// <exception cref="IOException">The disk fails, or the data cannot be loaded: the server has to end.</exception>
    /// <exception cref="Entries.EntryException">An entry cannot be executed: the server has to end.</exception>
    public void Step()
    {
        while (_posted.TryDequeue(out var action))
        {
            action();
        }

        if (_reopensAt <= Now)
        {
            TryReopen();
        }

        if (_active is not { } active)
        {
            return;
        }

        _address.Step(Now);
        active.Step(_data.Now, Now);
        if (active.IsRemoved && !_wasRemoved)
        {
            _wasRemoved = true;
        }

        if (_writer?.Problem is { } problem)
        {
            DiskFailed(problem);
        }
    }

    /// <summary>Sends and writes what was proposed or asked since <see cref="Step"/>.</summary>
    public void Flush() => _active?.Flush(Now);

    /// <inheritdoc cref="ActiveMember.WriteLast"/>
    public bool WriteLast() => _active?.WriteLast(Now) == true;

    public void Dispose()
    {
        _ending.Cancel();
        Deactivate();
        (_disk as IDisposable)?.Dispose();
        if (_wasRemoved)
        {
            MoveAway();
        }

        _ending.Dispose();
    }

    /// <summary>Returns the endpoints of this member: others reach it where it began to listen for them, and clients where they do now.</summary>
    private MemberEndpoints EndpointsNow() => _endpoints() with { Peer = _peerAddress };

    private void Post(Action action)
    {
        _posted.Enqueue(action);
        _environment.Wake();
    }

    private void EndJoin(CancellationTokenSource joining, GroupAnswer<Joined> joined, Action<string?> done)
    {
        joining.Dispose();
        if (joining != _joining)
        {
            done("ERR a later RAFT.CLUSTER JOIN has taken the place of this one. Should it name another group, RAFT.NODE REMOVE takes this server off the list of the first");
            return;
        }

        _joining = null;
        done(joined.Answer is { } answer ? Enter(answer) : ProblemOf(joined));
    }

    private static string ProblemOf<T>(GroupAnswer<T> answer)
        where T : class => answer.Problem is { } problem ? $"{NotJoined}: {problem}" : NotJoined;

    private string? TryActivate(LogIdentity identity, MemberSet? founding, MemberSet? known)
    {
        try
        {
            Activate(identity, founding, known);
            return null;
        }
        catch (Exception problem) when (problem is IOException or LogException)
        {
            Deactivate();
            _log.MemberNotOpened(problem.Message);
            return $"ERR this server cannot be a member: {problem.Message}";
        }
    }

    /// <summary>Opens log and snapshot, and takes part from now on.</summary>
    /// <param name="identity">The identity of this member.</param>
    /// <param name="founding">The first members of a new group; null where it goes on or joins.</param>
    /// <param name="known">The members, for one that joins and has no log that says so.</param>
    private void Activate(LogIdentity identity, MemberSet? founding, MemberSet? known)
    {
        // First the ports: a server that cannot be reached must not become a member on its disk.
        var inbox = new PeerInbox();
        var peers = _peers = OpenPeers(identity, inbox);
        var disk = _disk!;
        var store = SnapshotStore.Open(disk, identity);
        if (store.Damage is { } lost)
        {
            _log.LogDamaged(lost);
        }

        LoadLatest(store);
        var recovered = LogRecovery.Open(
            disk, identity, store.Content, _environment.LogLimits, _time, founding is null ? null : RecoveredState.Founding(founding));
        if (recovered.Damage is { } damage)
        {
            _log.LogDamaged(damage);
        }

        _identity = identity;
        _reopensAt = null;
        var core = new RaftMember(identity.MemberId, CoreSettings(), new Random(_environment.Draw()), recovered.Reader, recovered.State, Now);
        _writer = _environment.BeginLog(recovered);
        _active = new ActiveMember(core, _writer, peers, _data, _settings, store, _time, _environment.Background, _log);
        inbox.Member = _active;
        if (known is not null)
        {
            peers.SetMembers(known, areLatest: false);
        }

        if (founding is not null || known is not null)
        {
            _address.Told(EndpointsNow());
        }
        else if (core.Members.Find(identity.MemberId) is { } former && former.Peer.Host != _peerAddress.Host)
        {
            // The machine has another address by now, and those that ran there with this one may have moved with it.
            foreach (var other in core.Members.Members.Where(other => other.Id != former.Id && other.Peer.Host == former.Peer.Host))
            {
                peers.MayBeAt(other.Id, other.Peer with { Host = _peerAddress.Host });
            }
        }

        _log.MemberOpened(identity.MemberId, identity.Cluster, core.Last.ToString(), store.Content.Position.ToString());
    }

    private void LoadLatest(SnapshotStore store)
    {
        if (store.Latest is not { } latest)
        {
            _data.Clear();
            return;
        }

        using var load = _data.BeginLoad(store.OpenRead(latest.Content.Position)!);
        while (load.Step())
        {
        }
    }

    private IPeers OpenPeers(LogIdentity identity, PeerInbox inbox)
    {
        var endpoints = _endpoints();
        var peers = _environment.OpenPeers(identity, endpoints, _settings.Secret, inbox);
        _peerAddress = endpoints.Peer;
        if (_settings.Secret.Length == 0)
        {
            _log.NoSecret(endpoints.Peer.Port);
        }

        return peers;
    }

    private RaftSettings CoreSettings()
    {
        var heartbeat = TimeSpan.FromMilliseconds(Math.Min(_settings.HeartbeatMilliseconds, _settings.ElectionMilliseconds / 4));
        TimeSpan Within(TimeSpan delay) => delay < heartbeat / 2 ? delay : heartbeat / 2;
        return _environment.CoreLimits with
        {
            LoyaltyTime = TimeSpan.FromMilliseconds(_settings.ElectionMilliseconds / 2.0),
            ElectionTimeoutMinimum = TimeSpan.FromMilliseconds(_settings.ElectionMilliseconds),
            ElectionTimeoutMaximum = TimeSpan.FromMilliseconds(2 * _settings.ElectionMilliseconds),
            HeartbeatInterval = heartbeat,
            SpareVoterDelay = Within(_environment.CoreLimits.SpareVoterDelay),
            CommittedDelay = Within(_environment.CoreLimits.CommittedDelay),
            LeaseDriftMargin = TimeSpan.FromMilliseconds(_settings.ElectionMilliseconds / 10.0),
            CachedBytes = _settings.CachedLogBytes,

            // What may be in flight is judged before it is executed; what was executed has to be proposed.
            UncommittedBytes = long.MaxValue,
        };
    }

    /// <summary>
    /// Handles a failure of the disk. Without room this member leaves until there is some, and another one leads meanwhile: what was not written was not
    /// promised either. A disk that fails in another way is not trusted again by this process.
    /// </summary>
    private void DiskFailed(DiskException problem)
    {
        _log.LogFailed(problem.Message);
        Deactivate();
        _reopensAt = problem.IsFull ? Now + DiskRetry : throw problem;
    }

    private void TryReopen()
    {
        try
        {
            // To load all data only to find that out with the next write would keep clients waiting for as long as the disk is full.
            DiskRoom.Require(_disk!, _environment.LogLimits.PreparedBytes);
            Activate(_identity, founding: null, known: null);
            _log.LogRecovered();
        }
        catch (DiskException problem) when (problem.IsFull)
        {
            Deactivate();
            _reopensAt = Now + DiskRetry;
        }
    }

    private void Deactivate()
    {
        if (_active is null)
        {
            _peers?.Dispose();
        }

        _active?.Dispose();
        _active = null;
        _peers = null;
        _writer = null;
    }

    private void MoveAway()
    {
        var target = $"{Folder}.removed-{_identity.MemberId}";
        try
        {
            Directory.Move(Folder, target);
            _log.MemberRemoved(target);
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            _log.RemovedFilesStay(Folder, problem.Message);
        }
    }
}
