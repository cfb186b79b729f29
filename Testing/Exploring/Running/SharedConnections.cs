using RedisTopologies.Testing.Exploring.Clients;

namespace RedisTopologies.Testing.Exploring.Running;

/// <summary>Lets actors take turns on a connection, by keeping their commands off it until they're chosen.</summary>
internal sealed class SharedConnections(IReadOnlyList<Actor> actors, RunContext context)
{
    /// <summary>The maximum number of calls in one step that send no command, as those of a batch do until its last call.</summary>
    private const int MaxSilentCalls = Race.MaxSteps;

    /// <summary>The time to wait for a client to process the replies that it has been sent.</summary>
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromMilliseconds(500);

    private readonly Proxy _proxy = context.Proxy;

    /// <summary>Determines whether an actor has a call or a parked command whose connection is free.</summary>
    public bool CanRelease(Actor actor) => FindParked(actor) is { } connection
        ? connection.Occupant is null && !connection.Client.IsStopped
        : FindCall(actor) is { } call && FindObstruction(call) is null;

    /// <summary>Lets an actor send its next command. If its calls don't use data, as with <c>PING</c>, no command may arrive.</summary>
    public void Release(Actor actor)
    {
        _proxy.Resumed = actor;
        if (FindParked(actor) is { } connection)
        {
            connection.Unpark(actor);
            return;
        }

        // End the step after one call if another actor has stalled, because this actor may have released a lock.
        var calls = actors.Any(other => other is { IsStalled: true, IsOver: false }) ? 1 : MaxSilentCalls;
        while (calls-- > 0 && _proxy.FindConnection(actor) is null && FindCall(actor) is { } call && FindObstruction(call) is null)
        {
            _proxy.Gate.Release(call);
            context.Waiter.Settle(actors, mayHaveBackgroundWork: false);
        }
    }

    /// <summary>Frees the connections after a step. Returns true if one still has commands, such as those of a transaction.</summary>
    public bool Free()
    {
        // A crash stops the whole process, including the actors that hadn't used its client yet.
        _proxy.Clients.Where(client => client.IsStopped).SelectMany(client => client.Users).ToList()
            .ForEach(user => user.Stop(isBystander: true));
        Connection[] ListOccupied() => [.. _proxy.Connections.Where(one => one.Occupant is not null && !one.Client.IsStopped)];
        Array.ForEach(Array.FindAll(ListOccupied(), connection => connection.CanPark), Park);

        // The client also runs a transaction or a blocking command exclusively in production, so waiting for one loses no order.
        context.AddGaps(GapKind.FixedOrder, ListOccupied()
            .Where(connection => connection is { Watched.Count: 0, IsBlocked: false } && BlocksOthers(connection))
            .Select(connection => connection.Occupant!.Actor).OfType<Actor>());
        return ListOccupied().Length > 0 || _proxy.Connections.Any(connection => connection.Parked.Any());
    }

    private GatedCall? FindCall(Actor actor) => _proxy.Gate.Calls.FirstOrDefault(call => call.Call.Actor == actor);

    private Connection? FindParked(Actor actor) =>
        _proxy.Connections.FirstOrDefault(connection => connection.Parked.Any(request => request.Call!.Actor == actor));

    /// <summary>Returns the connection on which a call would have to wait for another command, or null if there is none.</summary>
    /// <remarks>RedisLib uses separate connections for blocking commands.</remarks>
    private static Connection? FindObstruction(GatedCall call) => call.Client.Connections.Find(connection =>
        connection.Occupant is { } occupant && (occupant.Multiplexer is null || occupant.Multiplexer == call.Call.Multiplexer)
        && !(connection.IsBlocked && call.Call.Multiplexer is null));

    private bool BlocksOthers(Connection connection) => _proxy.Gate.Calls.Where(call => FindObstruction(call) == connection)
        .Select(call => call.Call).Concat(connection.Held.Concat(connection.Parked).Select(request => request.Call))
        .Any(call => call is not null && call.Actor != connection.Occupant!.Actor);

    private void Park(Connection connection)
    {
        // The connection's queue is the one that has an entry for each held command.
        var queues = connection.Client.FindReplyQueues();
        ReplyQueue? Match() => queues.FindAll(queue => queue.Count > 0) is [var only] && only.Count == connection.Held.Count ? only : null;
        if (queues.Count > 0 && context.Waiter.Until(() => Match() is not null, ReadTimeout)
            && connection.CanPark && Match() is { } replies)
        {
            connection.Park(replies);
            _proxy.ServeUnheld();
        }
    }
}
