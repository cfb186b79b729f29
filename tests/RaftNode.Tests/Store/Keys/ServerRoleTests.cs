using RaftNode.Store.Keys;

namespace RaftNode.Tests.Store.Keys;

public sealed class ServerRoleTests
{
    private readonly StoreState _state = new(new RecordedEvents());

    [Theory]
    [InlineData(nameof(ReplicationRole.Master), false, false, false, false)]
    [InlineData(nameof(ReplicationRole.Master), true, false, false, false)]
    [InlineData(nameof(ReplicationRole.WritableReplica), false, true, false, false)]
    [InlineData(nameof(ReplicationRole.WritableReplica), true, true, false, true)]
    [InlineData(nameof(ReplicationRole.ReadOnlyReplica), false, true, true, false)]
    [InlineData(nameof(ReplicationRole.ReadOnlyReplica), true, true, true, true)]
    [InlineData(nameof(ReplicationRole.ImportingNode), false, true, true, true)]
    [InlineData(nameof(ReplicationRole.ImportingNode), true, true, true, true)]
    public void The_replication_role_determines_the_expiration_and_eviction_flags(
        string replication, bool replicaIgnoresMaxMemory, bool followsMaster, bool isReadOnly, bool ignoresMemoryLimit)
    {
        _state.Role = new() { Replication = Enum.Parse<ReplicationRole>(replication), ReplicaIgnoresMaxMemory = replicaIgnoresMaxMemory };

        Assert.Equal(followsMaster, _state.FollowsMaster);
        Assert.Equal(isReadOnly, _state.IsReadOnly);
        Assert.Equal(ignoresMemoryLimit, _state.IgnoresMemoryLimit);
        Assert.False(_state.IsReplaying);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Only_a_Raft_follower_is_still_replaying_after_a_replay_scope(bool isRaftFollower)
    {
        _state.Role = new() { IsRaftFollower = isRaftFollower };

        using (new ReplayScope(_state))
        {
            new ReplayScope(_state).Dispose();
            Assert.True(_state.IsReplaying);
        }

        Assert.Equal(isRaftFollower, _state.IsReplaying);
    }

    [Fact]
    public void A_role_change_during_a_replay_outlasts_the_scope()
    {
        using (new ReplayScope(_state))
        {
            _state.Role = _state.Role with { Replication = ReplicationRole.ImportingNode };
        }

        Assert.Equal(new ServerRole { Replication = ReplicationRole.ImportingNode }, _state.Role);
    }
}
