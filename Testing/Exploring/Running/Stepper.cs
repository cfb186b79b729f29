using RedisTopologies.Testing.Exploring.Clients;
using RedisTopologies.Testing.Exploring.Search;
using RedisTopologies.Testing.Exploring.Server;

namespace RedisTopologies.Testing.Exploring.Running;

/// <summary>Lists the faults that apply to an actor's next step, and performs the step with one of them.</summary>
internal sealed class Stepper(SteppedServer server, Proxy proxy, ExplorerOptions options)
{
    /// <summary>The maximum number of writes that a failover undoes.</summary>
    private const int MaxUndoneWrites = 3;

    /// <summary>The footprint name that makes all writes conflict. Their order determines which ones a failover undoes.</summary>
    private const string History = "replication history";

    /// <summary>The data before each of the last writes, with the numbers of their steps.</summary>
    private readonly List<(int Step, Dictionary<Key, SavedKey> Data)> _beforeWrites = [];

    /// <summary>Gets the keys that have had an expiration after a step.</summary>
    public HashSet<Key> Expiring { get; } = [];

    /// <summary>Gets the keys whose expiration an actor has removed on purpose.</summary>
    public HashSet<Key> Persisted { get; } = [];

    /// <summary>Returns the connection that has an actor's next command, or null if there is none.</summary>
    public Connection? FindConnection(Actor actor) => proxy.Connections.FirstOrDefault(connection => connection.Next?.Call!.Actor == actor);

    public bool CanStep(Actor actor) => !actor.IsStopped && (!actor.Accesses.IsEmpty || FindConnection(actor) is not null);

    /// <summary>Returns the enabled faults that apply to an actor's next step.</summary>
    public IEnumerable<Choice> GetFaults(Actor actor) =>
        actor.IsHandler ? [] : ListFaults(actor).Where(choice => options.Faults.HasFlag(choice.Fault));

    /// <summary>Performs a step.</summary>
    /// <param name="actor">The actor.</param>
    /// <param name="choice">The actor's fault.</param>
    /// <param name="number">The number of the step.</param>
    /// <param name="canFailOver">Whether a later step can undo this one.</param>
    public Step Perform(Actor actor, Choice choice, int number, bool canFailOver)
    {
        proxy.Resumed = actor;
        if (FindConnection(actor) is not { } connection)
        {
            actor.Accesses.TryDequeue(out var access);
            var footprint = new Footprint($"(access {access!.State})") { Writes = { $"state {access.State}" } };
            if (choice.IsFault)
            {
                Crash(actor, footprint);
            }

            access.Turn.SetResult();
            return new(choice, footprint, access.Site);
        }

        var request = connection.Next!;
        var step = new Step(choice, new(request.Name), request.Call!.Site)
        {
            Request = request,
            IsPipelined = connection.Held.Skip(1).Any(next => next.Call?.Actor == actor),
        };
        step = step with { Detail = ChangeData(connection, choice, step.Footprint) };
        var before = canFailOver && request.MayWrite ? server.Save() : null;
        step = step with { Reply = Execute(connection, choice.Fault, step.Footprint) };
        if (before is not null && step.Footprint.Writes.Count > 0)
        {
            _beforeWrites.Add((number, before));
            _beforeWrites.RemoveRange(0, Math.Max(_beforeWrites.Count - MaxUndoneWrites, 0));
            step.Footprint.Writes.Add(History);
        }

        return step;
    }

    /// <summary>Stops an actor and the actors that share its clients, and closes their server sessions.</summary>
    public void Crash(Actor actor, Footprint footprint)
    {
        actor.IsStopped = true;
        foreach (var client in proxy.Clients.Where(client => client.Users.Contains(actor)))
        {
            footprint.IsGlobal |= client.Users.Count > 1 || client.Channels.Count > 0;
            client.Users.ToList().ForEach(user => user.IsStopped = true);
            client.Connections.ForEach(connection => connection.Server.Dispose());
        }

        server.Run();
    }

    private IEnumerable<Choice> ListFaults(Actor actor)
    {
        Choice With(ExplorerFaults fault, int variant = 1) => new(actor.Index, fault, variant);
        if (FindConnection(actor) is not { Next: { } request } connection)
        {
            return [With(ExplorerFaults.Crash)];
        }

        // For a read, a lost reply is the same as a lost request.
        List<Choice> faults = [With(ExplorerFaults.DropRequest)];
        faults.AddRange(request.MayWrite || request.MayPublish ? [With(ExplorerFaults.DropReply)] : []);
        faults.Add(With(ExplorerFaults.Crash));
        faults.AddRange(request.MayWrite || request is { MayPublish: false, IsSubscription: false, Name: not "WATCH" }
            ? [With(ExplorerFaults.ErrorReply)]
            : []);
        foreach (var (index, key) in request.GetKeys(connection.Database).Index())
        {
            var expiresAt = server.GetExpiration(key);
            var canExpire = expiresAt > 0 && expiresAt - server.Now <= options.MaxPause.TotalMilliseconds;
            faults.AddRange(canExpire ? [With(ExplorerFaults.Expiration, index + 1)] : []);
            faults.AddRange(expiresAt is null ? [] : [With(ExplorerFaults.Eviction, index + 1)]);
        }

        return faults.Concat(Enumerable.Range(1, _beforeWrites.Count).Select(count => With(ExplorerFaults.Failover, count)));
    }

    /// <summary>Injects a fault that loses data before a command runs, and returns a description of the loss.</summary>
    private string? ChangeData(Connection connection, Choice choice, Footprint footprint)
    {
        footprint.IsGlobal = choice.Fault is ExplorerFaults.Expiration or ExplorerFaults.Eviction or ExplorerFaults.Failover;
        if (choice.Fault == ExplorerFaults.Failover)
        {
            var undone = _beforeWrites[^choice.Variant..];
            _beforeWrites.Clear();
            server.Restore(undone[0].Data);
            return $"undoes {string.Join(", ", undone.Select(write => write.Step))}";
        }

        if (!footprint.IsGlobal)
        {
            return null;
        }

        var key = connection.Next!.GetKeys(connection.Database).ElementAt(choice.Variant - 1);
        if (choice.Fault == ExplorerFaults.Eviction)
        {
            server.Delete(key);
        }
        else
        {
            server.AdvanceTo(server.GetExpiration(key)!.Value + 1);
        }

        return $"of {Text.Shorten(key.Name)}";
    }

    /// <summary>Runs a connection's next command, or fails it. Returns the reply.</summary>
    private byte[] Execute(Connection connection, ExplorerFaults fault, Footprint footprint)
    {
        var request = connection.Next!;
        Key[] keys = [.. request.GetKeys(connection.Database), .. connection.Watched];
        byte[] reply = [];
        if (fault == ExplorerFaults.ErrorReply)
        {
            reply = connection.Reject(request.MayWrite
                ? "READONLY You can't write against a read only replica."
                : "LOADING Redis is loading the dataset in memory");
        }
        else if (fault != ExplorerFaults.DropRequest)
        {
            connection.Forward();
            server.Run(footprint, seed: (request.Call!.Actor!.Index * Race.MaxSteps) + request.Call.Actor.Steps++);
            reply = connection.Server.TakeOutput();
            if (request.Name == "XREADGROUP" && reply is [(byte)'_', ..] or [(byte)'*', (byte)'-', ..])
            {
                // There was nothing to deliver, so the consumer group hasn't changed.
                footprint.Writes.Clear();
            }

            footprint.Reads.UnionWith(keys.Select(key => $"{key}"));
            footprint.IsGlobal |= request.IsSubscription;
            Persisted.UnionWith(request.Queued.Prepend(request).Any(one => one.Name == "PERSIST") ? keys : []);
            Expiring.UnionWith(keys.Where(key => server.GetExpiration(key) > 0));
        }

        proxy.Deliver(footprint);
        foreach (var user in fault is ExplorerFaults.None or > ExplorerFaults.Default ? [] : connection.Client.Users)
        {
            user.Faults |= fault;
        }

        if (fault == ExplorerFaults.Crash)
        {
            Crash(request.Call!.Actor!, footprint);
        }
        else if (fault is ExplorerFaults.DropRequest or ExplorerFaults.DropReply)
        {
            footprint.IsGlobal |= connection.Client.Users.Count > 1 || connection.Client.Channels.Count > 0;
            connection.Client.IsReconnecting = true;
            proxy.Close(connection);
        }
        else
        {
            proxy.Send(connection, reply);
        }

        return reply;
    }
}
