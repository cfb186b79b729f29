using RedisTopologies.Testing.Exploring.Clients;
using RedisTopologies.Testing.Exploring.Search;
using RedisTopologies.Testing.Exploring.Server;

namespace RedisTopologies.Testing.Exploring.Running;

/// <summary>Lists the faults that apply to an actor's next command or access, and performs the step with one of them.</summary>
/// <param name="context">The run.</param>
/// <param name="pauseUntil">Advances the clock while all actors are paused.</param>
internal sealed class Stepper(RunContext context, Action<long, Footprint> pauseUntil)
{
    /// <summary>The maximum number of writes that a failover undoes.</summary>
    private const int MaxUndoneWrites = 3;

    /// <summary>The footprint name that makes all writes conflict. Their order determines which ones a failover undoes.</summary>
    private const string History = "replication history";

    /// <summary>The data before each of the last writes, with the numbers of their steps.</summary>
    private readonly List<(int Step, Dictionary<Key, SavedKey> Data)> _beforeWrites = [];

    private readonly SteppedServer _server = context.Server;
    private readonly Proxy _proxy = context.Proxy;

    public bool CanStep(Actor actor) => !actor.IsStopped && (!actor.Accesses.IsEmpty || _proxy.FindConnection(actor) is not null);

    /// <summary>Returns the enabled faults that apply to an actor's next step.</summary>
    public IEnumerable<Choice> GetFaults(Actor actor) =>
        CanStep(actor) ? ListFaults(actor).Where(choice => context.Options.Faults.HasFlag(choice.Fault)) : [];

    /// <summary>Performs a step.</summary>
    /// <param name="actor">The actor.</param>
    /// <param name="choice">The actor's fault.</param>
    /// <param name="undoNumber">The number of the step if a failover can undo it; otherwise, null.</param>
    public Step Perform(Actor actor, Choice choice, int? undoNumber)
    {
        if (_proxy.FindConnection(actor) is not { } connection)
        {
            actor.Accesses.TryDequeue(out var access);
            var footprint = new Footprint($"(access {access!.State})") { Writes = { $"state {access.State}" } };
            if (choice.IsFault)
            {
                Crash(actor, footprint);
            }

            access.Turn.SetResult();
            return new(choice, footprint, access.Site) { IsAccess = true };
        }

        var request = connection.Next!;
        var step = new Step(choice, new(request.Name), request.Call!.Site)
        {
            Request = request,
            Keys = [.. request.GetKeys(connection.Database)],
            IsPipelined = connection.Count(actor) > 1 || _proxy.Gate.Calls.Any(call => call.Call.Actor == actor),
        };
        step = step with { Detail = ChangeData(connection, choice, step.Footprint) };
        foreach (var key in step.Keys.Where(key => _server.GetExpiration(key) > 0))
        {
            step.Footprint.UsesClock = true;
            context.TryAllowExpiration(key, _server.GetExpiration(key)!.Value);
        }

        var before = undoNumber is not null && request.MayWrite ? _server.Save() : null;
        step = step with { Reply = Execute(connection, choice.Fault, step.Footprint) };
        if (before is not null && step.Footprint.Writes.Count > 0)
        {
            _beforeWrites.Add((undoNumber!.Value, before));
            _beforeWrites.RemoveRange(0, Math.Max(_beforeWrites.Count - MaxUndoneWrites, 0));
            step.Footprint.Writes.Add(History);
        }

        return step;
    }

    /// <summary>Stops an actor and the actors that share its clients, and closes their server sessions.</summary>
    public void Crash(Actor actor, Footprint footprint)
    {
        actor.Stop(isBystander: false);
        footprint.IsGlobal |= _proxy.Gate.IsClosed;
        foreach (var client in _proxy.Clients.Where(client => client.Users.Contains(actor)))
        {
            footprint.IsGlobal |= client.Users.Count > 1 || client.Channels.Count > 0;
            client.Users.ToList().ForEach(user => user.Stop(isBystander: true));
            client.Connections.ForEach(connection => connection.Server.Dispose());
        }

        _server.Run();
    }

    private IEnumerable<Choice> ListFaults(Actor actor)
    {
        Choice With(ExplorerFaults fault, int variant = 1) => new(actor.Index, fault, variant);
        if (_proxy.FindConnection(actor) is not { Next: { } request } connection)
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
        var losesKeys = (context.Options.Faults & (ExplorerFaults.Expiration | ExplorerFaults.Eviction)) != ExplorerFaults.None;
        foreach (var (index, key) in losesKeys ? request.GetKeys(connection.Database).Index() : [])
        {
            var expiresAt = _server.GetExpiration(key);
            var canExpire = expiresAt > 0 && context.TryAllowExpiration(key, expiresAt.Value);
            faults.AddRange(canExpire ? [With(ExplorerFaults.Expiration, index + 1)] : []);
            faults.AddRange(expiresAt is null ? [] : [With(ExplorerFaults.Eviction, index + 1)]);
        }

        return faults.Concat(Enumerable.Range(1, _beforeWrites.Count).Select(count => With(ExplorerFaults.LossyFailover, count)));
    }

    /// <summary>Injects a fault that loses data before a command runs, and returns a description of the loss.</summary>
    private string? ChangeData(Connection connection, Choice choice, Footprint footprint)
    {
        footprint.IsGlobal = choice.Fault is ExplorerFaults.Expiration or ExplorerFaults.Eviction or ExplorerFaults.LossyFailover;
        if (choice.Fault == ExplorerFaults.LossyFailover)
        {
            var undone = _beforeWrites[^choice.Variant..];
            _beforeWrites.Clear();
            _server.Restore(undone[0].Data);
            return $"undoes {string.Join(", ", undone.Select(write => write.Step))}";
        }

        if (!footprint.IsGlobal)
        {
            return null;
        }

        var key = connection.Next!.GetKeys(connection.Database).ElementAt(choice.Variant - 1);
        if (choice.Fault == ExplorerFaults.Eviction)
        {
            _server.Delete(key);
        }
        else
        {
            pauseUntil(_server.GetExpiration(key)!.Value + 1, footprint);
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
            connection.Forward(footprint, seed: (request.Call!.Actor!.Index * Race.MaxSteps) + request.Call.Actor.Steps++);
            reply = connection.Server.TakeOutput();
            if (request.Name == "XREADGROUP" && reply is [(byte)'_', ..] or [(byte)'*', (byte)'-', ..])
            {
                // There was nothing to deliver, so the consumer group hasn't changed.
                footprint.Writes.Clear();
            }

            footprint.Reads.UnionWith(keys.Select(key => $"{key}"));
            footprint.IsGlobal |= request.IsSubscription;
            footprint.UsesClock |= request.MayReadTime || Array.Exists(keys, key => _server.GetExpiration(key) > 0);
        }

        _proxy.Deliver(footprint);
        request.Call!.Actor!.Faults |= fault & ExplorerFaults.Default;
        if (fault == ExplorerFaults.Crash)
        {
            Crash(request.Call!.Actor!, footprint);
        }
        else if (fault is ExplorerFaults.DropRequest or ExplorerFaults.DropReply)
        {
            // The reset also fails the commands that other actors have sent on the connection.
            var senders = connection.Client.Users.Where(user => connection.Count(user) > 0).ToList();
            senders.ForEach(user => user.Faults |= fault);
            footprint.IsGlobal |= senders.Count > 1 || connection.Client.Channels.Count > 0;
            connection.Client.IsReconnecting = true;
            _proxy.Close(connection);
        }
        else
        {
            _proxy.Send(connection, reply);
        }

        return reply;
    }
}
