namespace RedisLib.Administration;

/// <summary>
/// The administrator of a topology that takes servers in and lets members go while it serves: a Raft group.
/// <see cref="TopologyAdministrator.Create"/> answers one for <see cref="RedisMode.Raft"/>.
/// </summary>
public interface IGroupAdministrator : ITopologyAdministrator
{
    /// <summary>
    /// Sets the servers of the group. <see cref="ITopologyAdministrator.FormAsync"/> joins those that belong to no group. A member that is
    /// left out here stays a member until it is removed.
    /// </summary>
    /// <param name="servers">The addresses at which they answer clients; at least one.</param>
    void Expect(IReadOnlyList<RedisEndpoint> servers);

    /// <summary>
    /// Removes a member for good, whether it answers or not, and returns when the group has agreed. A leader hands over first. The server
    /// can be stopped then; to be a member again it needs an empty folder.
    /// </summary>
    /// <param name="member">The address at which it answers clients. Nothing happens when it is no member.</param>
    /// <param name="cancellationToken">Gives up waiting.</param>
    /// <exception cref="RedisException">The member is the last one, or the others would have no majority.</exception>
    Task RemoveAsync(RedisEndpoint member, CancellationToken cancellationToken);
}
