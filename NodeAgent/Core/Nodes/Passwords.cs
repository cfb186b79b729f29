using NodeAgent.Core.Messages;
using NodeAgent.Core.Settings;
using RedisLib;

namespace NodeAgent.Core.Nodes;

/// <summary>Manages the passwords of the default user, so that a rolling update can change the password without downtime.</summary>
/// <remarks>
/// A node whose volume has the hash of another password has been updated. It accepts both passwords and announces the change, so that
/// the other nodes accept both too. Only such an announcement adds a password, so a node that missed a change can't bring the old one back.
/// </remarks>
internal sealed class Passwords(Node node, ServerRunner server)
{
    /// <summary>The file that has the hash of the last password that all nodes had.</summary>
    public const string HashFile = "password.sha256";

    /// <summary>The file in which version 0.3 and earlier stored the password itself.</summary>
    private const string PlaintextFile = "password";

    private const int HashLength = 64;

    /// <summary>The interval between requests to all other nodes while a change is in progress.</summary>
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(2);

    /// <summary>The time after which nodes that don't reply no longer delay a revocation. It's longer than a restart takes.</summary>
    private static readonly TimeSpan AbsenceTimeout = TimeSpan.FromMinutes(5);

    private readonly Signal _learning = new(node.Host);
    private readonly HashSet<string> _learned = [];
    private string[] _applied = [];
    private string? _saved;
    private bool _isInDoubt;
    private bool _isPrepared;
    private TimeSpan? _unanimousSince;
    private TimeSpan? _unopposedSince;

    /// <summary>Gets the hash of the password that the node was deployed with, or null if it has none.</summary>
    public string? Hash { get; } = node.Host.Password is { } password ? Credentials.Hash(password) : null;

    public string? PreviousHash { get; private set; }

    private bool HasOwnDefaultUser => node.ServerSettings.GetAll("user").Any(arguments => arguments[0] == "default");

    /// <summary>Gets a value indicating whether the agent manages the password. A Raft node accepts only one.</summary>
    private bool IsManaged => Hash is not null && node.Settings.Kind != NodeKind.Raft && !HasOwnDefaultUser;

    private bool IsChanging => PreviousHash is not null || _learned.Count > 0;

    private string[] Accepted => [.. new[] { Hash, PreviousHash }.OfType<string>().Concat(_learned)];

    private IEnumerable<string> Others => node.Servers.Concat(node.Sentinels).Where(name => name != node.Name);

    private IDataDirectory Files => node.Host.Files;

    public void Load()
    {
        _saved = Files.Read(HashFile)?.Trim() is { Length: HashLength } text && text.All(char.IsAsciiHexDigitLower) ? text : null;
        var previous = Files.Read(PlaintextFile)?.TrimEnd('\n') is { Length: > 0 } password ? Credentials.Hash(password) : _saved;
        PreviousHash = IsManaged && previous != Hash ? previous : null;
    }

    /// <summary>Announces a change before the server first starts, or drops it if the other nodes have completed it.</summary>
    public async Task PrepareAsync()
    {
        if (_isPrepared)
        {
            return;
        }

        if (PreviousHash is not null && await AskOthersAsync() is { Count: > 0 } replies && IsQuorum(replies)
            && replies.TrueForAll(peer => peer.PasswordHash == Hash && peer.PreviousPasswordHash != PreviousHash))
        {
            PreviousHash = null;
        }

        if (PreviousHash is not null)
        {
            node.Host.Log("the password has changed; this node also accepts the previous one until all nodes have the new one");
        }

        await SaveAsync();
        _isPrepared = true;
        _learning.Raise();
    }

    /// <summary>Returns the configuration lines with the credentials for the next run of the server.</summary>
    public IReadOnlyList<string> CreateSettings(string defaultUserRules)
    {
        if (node.Settings.Kind == NodeKind.Raft)
        {
            return node.Host.Password is { } password ? [$"requirepass {ServerSettings.Quote(password)}"] : [];
        }

        (_applied, _isInDoubt) = (Accepted, false);
        var agent = $"user {Credentials.AgentUser} on #{Credentials.Hash(node.Host.DeriveSecret(Credentials.AgentUser))} ~* &* +@all";
        var passwords = Hash is null ? "nopass" : string.Join(' ', _applied.Select(hash => $"#{hash}"));
        return HasOwnDefaultUser ? [agent] : [agent, $"user default on {passwords} ~* &* +@all {defaultUserRules}".TrimEnd()];
    }

    /// <summary>Accepts another node's new password, if it replaces one that this node has.</summary>
    public void Learn(PasswordChange? change)
    {
        if (change is not null && IsManaged && (change.From == Hash || change.From == PreviousHash) && !Accepted.Contains(change.To))
        {
            node.Host.Log("another node has a new password, which this node now accepts too");
            _learned.Add(change.To);
            (_unanimousSince, _unopposedSince) = (null, null);
            _learning.Raise();
        }
    }

    public async Task RunAsync()
    {
        while (IsManaged && !node.HasEnded)
        {
            var learned = _learning.Next;
            if (!_isPrepared || (!IsChanging && _saved == Hash && _applied.Length <= 1))
            {
                await learned;
                continue;
            }

            await ApplyAsync();
            if (IsChanging && IsChangeComplete(await AskOthersAsync()) && !learned.IsCompleted)
            {
                PreviousHash = null;
                _learned.Clear();
            }

            await SaveAsync();
            await ApplyAsync();
            await _learning.WaitAsync(learned, PollInterval);
        }
    }

    private Task<List<NodeStatus>> AskOthersAsync() => node.Peers.AskAsync(
        Others, node.CreateRequest() with { PasswordChange = (PreviousHash, Hash) is ({ } from, { } to) ? new(from, to) : null });

    /// <summary>Returns whether these nodes and this one are at least half of all nodes, so that this one isn't just cut off.</summary>
    private bool IsQuorum(List<NodeStatus> replies) => (replies.Count + 1) * 2 >= Others.Count() + 1;

    private bool IsChangeComplete(List<NodeStatus> replies)
    {
        var isUnopposed = IsQuorum(replies) && replies.TrueForAll(peer => peer.PasswordHash == Hash);
        _unopposedSince = isUnopposed ? _unopposedSince ?? node.Now : null;

        // A node that has reported the password can't lose it by not replying.
        _unanimousSince = isUnopposed ? _unanimousSince ?? (replies.Count == Others.Count() ? node.Now : null) : null;
        var overlap = node.Settings.PasswordOverlap;
        return node.Now - _unanimousSince >= overlap || node.Now - _unopposedSince >= overlap + AbsenceTimeout;
    }

    private async Task SaveAsync()
    {
        // Without the file, a password from before an unmanaged period can't come back.
        var hash = IsManaged ? PreviousHash ?? Hash : null;
        if (hash != _saved && await (hash is null ? Files.DeleteAsync(HashFile) : Files.SaveAsync(HashFile, $"{hash}\n")))
        {
            _saved = hash;
        }

        if (hash == _saved && Files.Read(PlaintextFile) is not null)
        {
            await Files.DeleteAsync(PlaintextFile);
        }
    }

    /// <summary>Makes the running server accept the same passwords as this instance.</summary>
    private async Task ApplyAsync()
    {
        var (accepted, role) = (Accepted, server.Role);
        if (!node.IsServerRunning || (!_isInDoubt && accepted.SequenceEqual(_applied)))
        {
            return;
        }

        // The server can't tell which password a connection used, so a revocation closes all of the user's connections.
        var revokes = _applied.Except(accepted).Any();
        var rules = accepted.Select(hash => (RedisArgument)$"#{hash}");
        var setUser = RedisCommand.Create("ACL", ["SETUSER", "default", "resetpass", .. rules]);
        RedisCommand[] commands = revokes ? [setUser, RedisCommand.Create("CLIENT", "KILL", "USER", "default")] : [setUser];

        // These replies must not count as a sign that the role's loop is running, so they bypass Node.SendAsync.
        var replies = await node.Host.SendAsync(commands, Node.ReplyTimeout);
        if (role != server.Role)
        {
            return;
        }

        // Commands that time out can still run later, so the server may have either set of passwords.
        var isApplied = replies is not null && !replies.Any(reply => reply.IsError);
        _applied = isApplied ? accepted : [.. _applied.Union(accepted)];
        _isInDoubt = !isApplied;
        if (isApplied && revokes)
        {
            node.Host.Log("the password change is complete, so this node now accepts only the password that it was deployed with");
            role?.OnPasswordRevoked();
        }
    }
}
