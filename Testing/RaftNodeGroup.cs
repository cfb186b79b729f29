using RaftNode.Raft.Core.Membership;
using RedisLib;
using RedisTopologies.Testing.InProcess;

namespace RedisTopologies.Testing;

/// <summary>A Raft group of servers in this process.</summary>
public sealed class RaftNodeGroup : IAsyncDisposable
{
    /// <summary>Longer than a server's default, so that a machine that is busy with tests sees no unplanned election.</summary>
    private const int ElectionMilliseconds = 2000;

    private readonly List<RaftNodeServer> _members = [];

    private RaftNodeGroup()
    {
    }

    /// <summary>The members, stopped ones included.</summary>
    public IReadOnlyList<RaftNodeServer> Members => _members;

    /// <summary>The connection string for RedisLib and StackExchange.Redis, with the addresses of all members.</summary>
    public string ConnectionString => string.Join(',', _members.Select(member => member.Endpoint)) + _members[0].PasswordOption;

    /// <summary>The options of a connection of RedisLib.</summary>
    public RedisOptions Options => _members[0].Options with { Endpoints = [.. _members.Select(member => member.Endpoint)] };

    /// <summary>Starts a group, and returns when all members vote and one leads.</summary>
    /// <param name="options">The options of each member.</param>
    /// <param name="members">The number of members.</param>
    /// <exception cref="ArgumentException">The options ask for no port, or the number is not that of a group.</exception>
    /// <exception cref="InvalidOperationException">A member does not start.</exception>
    public static async Task<RaftNodeGroup> StartAsync(RaftNodeOptions? options = null, int members = 3)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(members, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(members, MemberSet.MaxMembers);
        if (options is { HasPort: false })
        {
            throw new ArgumentException("The members of a group reach each other by ports: leave HasPort true.", nameof(options));
        }

        var group = new RaftNodeGroup();
        try
        {
            await group.FormAsync(options ?? new(), members).ConfigureAwait(false);
            return group;
        }
        catch
        {
            await group.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Returns the member that takes writes; waits until there is one that is neither stopped nor paused.</summary>
    /// <exception cref="TimeoutException">No member leads within 30 s.</exception>
    public async Task<RaftNodeServer> LeaderAsync(CancellationToken cancellationToken = default)
    {
        RaftNodeServer? leader = null;
        await Patience.UntilAsync(
            async () => (leader = await FindLeaderAsync().ConfigureAwait(false)) is not null,
            $"the group has no leader. It needs {(_members.Count / 2) + 1} members that are neither stopped nor paused.",
            cancellationToken).ConfigureAwait(false);
        return leader!;
    }

    /// <summary>Disposes of all members.</summary>
    public ValueTask DisposeAsync() => new(Task.WhenAll(_members.Select(member => member.DisposeAsync().AsTask())));

    private static async Task<bool> LeadsAsync(RaftNodeServer member)
    {
        try
        {
            return member.Run is { IsPaused: false, Ended.IsCompleted: false }
                && (await member.AskAsync("ROLE").ConfigureAwait(false)).AsArray()[0].AsString() == "master";
        }
        catch (RedisException)
        {
            // The member loads its data, or is ending.
            return false;
        }
    }

    private async Task<RaftNodeServer?> FindLeaderAsync()
    {
        // A leader that was paused claims the role until it hears of its successor.
        var leads = await Task.WhenAll(_members.Select(LeadsAsync)).ConfigureAwait(false);
        return _members.Where((_, i) => leads[i]).ToArray() is [var only] ? only : null;
    }

    private async Task FormAsync(RaftNodeOptions options, int count)
    {
        string[] common = ["raft.enabled yes", $"raft.secret {Guid.NewGuid():N}", $"raft.election-timeout {ElectionMilliseconds}"];
        for (var i = 0; i < count; i++)
        {
            var member = await RaftNodeServer.StartAsync(options, place => [.. common, $"raft.port {place.ReservePort()}"])
                .ConfigureAwait(false);
            _members.Add(member);
            await member.AskAsync("RAFT.CLUSTER", i == 0 ? ["INIT"] : ["JOIN", $"{_members[0].Endpoint}"]).ConfigureAwait(false);
        }
    }
}
