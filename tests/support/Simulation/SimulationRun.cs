using RedisLib.Resp;
using Simulation.Checkers;
using Simulation.Clients;
using Simulation.Nemeses;

namespace Simulation;

/// <summary>
/// Executes one simulation run: bootstraps a Raft group, runs a workload while injecting faults, lets the group recover, and checks the
/// results.
/// </summary>
internal sealed class SimulationRun(SimulationSettings settings)
{
    private readonly Simulator _simulator = new(settings);

    /// <summary>Gets the number of histories for which the linearizability check reached its step limit without a result.</summary>
    public int Undecided { get; private set; }

    /// <summary>Gets a one-line summary of the run's statistics.</summary>
    public string Summary =>
        $"{_simulator.History.Succeeded} operations, {_simulator.History.Unknown} with unknown outcome, "
        + $"{_simulator.Leaders.Elections} terms with a leader, {_simulator.Logs.Committed} entries";

    public History History => _simulator.History;

    /// <summary>Runs the simulation.</summary>
    /// <exception cref="ViolationException">An invariant was violated.</exception>
    public void Run()
    {
        try
        {
            _simulator.Bootstrap(nodeCount: _simulator.Random.Next(3) == 0 ? 5 : 3);
            foreach (var request in LuaWrappers.Loads)
            {
                SendToLeader(Operation.Request(request), replies: 1, $"a reply to {request[0]} LOAD");
            }

            var clients = _simulator.Random.Next(2, 8);
            var workload = new Workload(_simulator.Random, isNarrow: settings.HasCaches && _simulator.Random.Next(3) == 0);
            _simulator.Clients.Start(clients, workload);
            _simulator.Clients.StartCaching(settings.HasCaches ? _simulator.Random.Next(1, 4) : 0, workload);
            var nemesis = new Nemesis(_simulator);
            nemesis.Run(settings.FaultDuration);
            nemesis.HealAll();
            Recover();
            CheckHistory();
        }
        catch (ViolationException error)
        {
            throw new ViolationException(
                error.Message.Split(':')[0],
                $"{error.Message[(error.Message.IndexOf(':', StringComparison.Ordinal) + 2)..]}\n{_simulator}");
        }
        catch (Exception error)
        {
            throw new ViolationException("I8", $"{error}\n{_simulator}");
        }
        finally
        {
            _simulator.Nodes.ForEach(node => node.Crash(losesPower: false));
        }
    }

    /// <summary>
    /// Verifies liveness (I7): after the faults stop, the group serves requests again and all nodes catch up with the leader.
    /// </summary>
    private void Recover()
    {
        SendToLeader(Operation.Request("SET", "probe", "1"), replies: 1, "a successful write");
        _simulator.Run(TimeSpan.FromMilliseconds(300));
        _simulator.Clients.Stop();
        _simulator.RunUntil(() => !_simulator.Clients.IsBusy, "every client to receive a reply");
        foreach (var operation in Workload.ReadAll())
        {
            Read(operation);
        }

        _simulator.RunUntil(() => _simulator.AreAllCaughtUp, "all nodes to catch up");
    }

    private void Read(Operation operation)
    {
        _simulator.History.Invoke(operation);
        var reply = SendToLeader(operation.ToBytes(), operation.Replies, $"a reply to {operation}");
        _simulator.History.Succeed(operation, Operation.FormatReply(reply));
    }

    /// <summary>Sends a request to the current leader, retrying until the request succeeds.</summary>
    private RespValue SendToLeader(byte[] request, int replies, string description)
    {
        RespValue? result = null;
        Send();
        _simulator.RunUntil(() => result is not null, description);
        return result!.Value;

        void Send()
        {
            if (_simulator.Leader is not { } leader)
            {
                _simulator.Scheduler.Schedule(TimeSpan.FromMilliseconds(50), Send);
                return;
            }

            _simulator.Clients.Send(leader, request, replies, reply =>
            {
                result = reply is { IsError: false } ? reply : null;
                if (result is null)
                {
                    Send();
                }
            });
        }
    }

    private void CheckHistory()
    {
        DurabilityChecker.Check(_simulator.History.Operations);
        foreach (var keys in _simulator.History.Operations.Where(operation => operation.Keys.Length > 0)
            .GroupBy(operation => operation.Keys, StringComparer.Ordinal))
        {
            Undecided += Linearizability.TryCheck(keys.Key, [.. keys]) ? 0 : 1;
        }
    }
}
