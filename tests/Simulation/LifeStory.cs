using RedisLib.Resp;
using Simulation.Checkers;
using Simulation.Clients;
using Simulation.Nemeses;

namespace Simulation;

/// <summary>
/// Executes one simulation run: bootstraps a Raft group, runs a workload while injecting faults, lets the group recover, and checks the
/// results.
/// </summary>
internal sealed class LifeStory(LifeSettings settings)
{
    private readonly Life _life = new(settings);

    /// <summary>Gets the number of histories for which the linearizability check reached its step limit without a result.</summary>
    public int Undecided { get; private set; }

    /// <summary>Gets a one-line summary of the run's statistics.</summary>
    public string Summary => $"{_life.History.Succeeded} operations, {_life.History.Unknown} with unknown outcome, {_life.Leaders.Elections} terms with a leader, {_life.Logs.Committed} entries";

    public History History => _life.History;

    /// <summary>Runs the simulation.</summary>
    /// <exception cref="ViolationException">An invariant was violated.</exception>
    public void Tell()
    {
        try
        {
            _life.Found(founders: _life.Random.Next(3) == 0 ? 5 : 3);
            foreach (var request in Programs.Loads)
            {
                AskLeader(Operation.Request(request), replies: 1, $"a reply to {request[0]} LOAD");
            }

            var clients = _life.Random.Next(2, 8);
            var workload = new Workload(_life.Random, isNarrow: settings.HasCaches && _life.Random.Next(3) == 0);
            _life.Clients.Begin(clients, workload);
            _life.Clients.BeginCaching(settings.HasCaches ? _life.Random.Next(1, 4) : 0, workload);
            var nemesis = new Nemesis(_life);
            nemesis.Act(settings.Trouble);
            nemesis.Rest();
            Recover();
            Judge();
        }
        catch (ViolationException problem)
        {
            throw new ViolationException(problem.Message.Split(':')[0], $"{problem.Message[(problem.Message.IndexOf(':', StringComparison.Ordinal) + 2)..]}\n{_life}");
        }
        catch (Exception problem)
        {
            throw new ViolationException("I8", $"{problem}\n{_life}");
        }
        finally
        {
            _life.Nodes.ForEach(node => node.Crash(losesPower: false));
        }
    }

    /// <summary>
    /// Verifies liveness (I7): after the faults stop, the group serves requests again and all nodes catch up with the leader.
    /// </summary>
    private void Recover()
    {
        AskLeader(Operation.Request("SET", "probe", "1"), replies: 1, "a successful write");
        _life.Run(TimeSpan.FromMilliseconds(300));
        _life.Clients.Stop();
        _life.RunUntil(() => !_life.Clients.IsBusy, "every client to receive a reply");
        foreach (var operation in Workload.ReadAll())
        {
            Read(operation);
        }

        _life.RunUntil(() => _life.AreEquallyFar, "all nodes to catch up");
    }

    private void Read(Operation operation)
    {
        _life.History.Invoke(operation);
        var reply = AskLeader(operation.ToBytes(), operation.Replies, $"a reply to {operation}");
        _life.History.Succeed(operation, Operation.TextOf(reply));
    }

    /// <summary>Sends a request to the current leader, retrying until the request succeeds.</summary>
    private RespValue AskLeader(byte[] request, int replies, string what)
    {
        RespValue? answer = null;
        Ask();
        _life.RunUntil(() => answer is not null, what);
        return answer!.Value;

        void Ask()
        {
            if (_life.Leader is not { } leader)
            {
                _life.Agenda.In(TimeSpan.FromMilliseconds(50), Ask);
                return;
            }

            _life.Clients.Ask(leader, request, replies, reply =>
            {
                answer = reply is { IsError: false } ? reply : null;
                if (answer is null)
                {
                    Ask();
                }
            });
        }
    }

    private void Judge()
    {
        NothingLost.Judge(_life.History.Operations);
        foreach (var keys in _life.History.Operations.Where(operation => operation.Keys.Length > 0).GroupBy(operation => operation.Keys, StringComparer.Ordinal))
        {
            Undecided += Linearizability.TryJudge(keys.Key, [.. keys]) ? 0 : 1;
        }
    }
}
