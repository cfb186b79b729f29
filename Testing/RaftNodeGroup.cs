using RaftNode.Raft.Core.Membership;
using RedisLib;
using RedisTopologies.Testing.InProcess;

namespace RedisTopologies.Testing;

/// <summary>Represents a Raft group of RaftNode servers that run in the current process.</summary>
public sealed class RaftNodeGroup : IAsyncDisposable
{
    /// <summary>
    /// The election timeout, in milliseconds. It is longer than the server's default to avoid spurious elections on a busy test machine.
    /// </summary>
    private const int ElectionMilliseconds = 2000;

    private readonly List<RaftNodeServer> _members = [];

    private RaftNodeGroup()
    {
    }

    /// <summary>Gets the nodes in the group, including stopped nodes.</summary>
    public IReadOnlyList<RaftNodeServer> Members => _members;

    /// <summary>Gets a connection string for RedisLib or StackExchange.Redis that lists the addresses of all nodes.</summary>
    public string ConnectionString => string.Join(',', _members.Select(member => member.Endpoint)) + _members[0].PasswordOption;

    /// <summary>Gets the RedisLib options for connecting to the group.</summary>
    public RedisOptions Options => _members[0].Options with { Endpoints = [.. _members.Select(member => member.Endpoint)] };

    /// <summary>Starts a Raft group and waits until it has a leader and all nodes are voters.</summary>
    /// <param name="options">The options to apply to each node.</param>
    /// <param name="members">The number of nodes.</param>
    /// <exception cref="ArgumentException">The options disable the TCP port, or the number of nodes is out of range.</exception>
    /// <exception cref="InvalidOperationException">A node failed to start.</exception>
    public static async Task<RaftNodeGroup> StartAsync(RaftNodeOptions? options = null, int members = 3)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(members, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(members, MemberSet.MaxMembers);
        if (options is { HasPort: false })
        {
            throw new ArgumentException("HasPort must be true, because the nodes of a Raft group communicate over TCP.", nameof(options));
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

    /// <summary>Waits until the group has a leader that is neither stopped nor paused, and returns it.</summary>
    /// <exception cref="TimeoutException">No leader is elected within 30 seconds.</exception>
    public async Task<RaftNodeServer> LeaderAsync(CancellationToken cancellationToken = default)
    {
        RaftNodeServer? leader = null;
        await ServerWait.UntilAsync(
            async () => (leader = await FindLeaderAsync().ConfigureAwait(false)) is not null,
            $"the group has no leader. It needs {(_members.Count / 2) + 1} nodes that are neither stopped nor paused.",
            cancellationToken).ConfigureAwait(false);
        return leader!;
    }

    /// <summary>Stops and disposes all nodes in the group.</summary>
    public ValueTask DisposeAsync() => new(Task.WhenAll(_members.Select(member => member.DisposeAsync().AsTask())));

    private static async Task<bool> IsLeaderAsync(RaftNodeServer member)
    {
        try
        {
            return member.Run is { IsPaused: false, Stopped.IsCompleted: false }
                && (await member.AskAsync("ROLE").ConfigureAwait(false)).AsArray()[0].AsString() == "master";
        }
        catch (RedisException)
        {
            // The node is loading its data or shutting down.
            return false;
        }
    }

    private async Task<RaftNodeServer?> FindLeaderAsync()
    {
        // Require exactly one leader. A resumed leader still reports itself as leader until it learns of the new one.
        var isLeader = await Task.WhenAll(_members.Select(IsLeaderAsync)).ConfigureAwait(false);
        return _members.Where((_, i) => isLeader[i]).ToArray() is [var only] ? only : null;
    }

    private async Task FormAsync(RaftNodeOptions options, int count)
    {
        string[] common = ["raft.enabled yes", $"raft.secret {Guid.NewGuid():N}", $"raft.election-timeout {ElectionMilliseconds}"];
        for (var i = 0; i < count; i++)
        {
            var member = await RaftNodeServer.StartAsync(options, resources => [.. common, $"raft.port {resources.ReservePort()}"])
                .ConfigureAwait(false);
            _members.Add(member);
            await member.AskAsync("RAFT.CLUSTER", i == 0 ? ["INIT"] : ["JOIN", $"{_members[0].Endpoint}"]).ConfigureAwait(false);
        }
    }
}
