using System.Text;

namespace Simulation.Tests.Failover;

/// <summary>The number of states that a search visited, and the shortest counterexample if it found one.</summary>
internal sealed record Verdict(int States, string? Counterexample);

/// <summary>Visits every reachable state of a model in breadth-first order, and checks safety and liveness.</summary>
internal sealed class Explorer(Model model)
{
    private readonly Dictionary<string, int> _ids = new(StringComparer.Ordinal);
    private readonly List<(string State, int Parent, Move Move)> _visits = [];

    // The transitions that need neither a fault nor a user, as a linked list of predecessors for each state.
    private readonly List<int> _lastEdge = [];
    private readonly List<(int From, int Previous)> _edges = [];

    public Verdict Run()
    {
        var lookup = _ids.GetAlternateLookup<ReadOnlySpan<char>>();
        var recovered = new Queue<int>();
        var current = 0;
        string? loss = null;
        Add(model.CreateInitialState(), parent: -1, default);
        model.Reached = (state, move, violation) =>
        {
            if (violation is not null)
            {
                loss ??= Describe(Add(new string(state), current, move), violation);
                return;
            }

            var id = lookup.TryGetValue(state, out var known) ? known : Add(new string(state), current, move);
            if (!move.IsExternal)
            {
                _edges.Add((current, _lastEdge[id]));
                _lastEdge[id] = _edges.Count - 1;
            }
        };

        for (; current < _visits.Count && loss is null; current++)
        {
            model.Expand(_visits[current].State);
            if (model.IsRecovered())
            {
                recovered.Enqueue(current);
            }
        }

        return new(_visits.Count, loss ?? FindDeadEnd(recovered));
    }

    private int Add(string state, int parent, Move move)
    {
        _ids[state] = _visits.Count;
        _visits.Add((state, parent, move));
        _lastEdge.Add(-1);
        return _visits.Count - 1;
    }

    private string? FindDeadEnd(Queue<int> recovered)
    {
        var canRecover = new bool[_visits.Count];
        foreach (var id in recovered)
        {
            canRecover[id] = true;
        }

        while (recovered.TryDequeue(out var id))
        {
            for (var edge = _lastEdge[id]; edge >= 0; edge = _edges[edge].Previous)
            {
                var from = _edges[edge].From;
                if (!canRecover[from])
                {
                    canRecover[from] = true;
                    recovered.Enqueue(from);
                }
            }
        }

        var deadEnd = Array.IndexOf(canRecover, false);
        return deadEnd < 0 ? null : Describe(deadEnd, "The topology can't recover without an operator.");
    }

    private string Describe(int id, string violation)
    {
        var moves = new Stack<Move>();
        for (; id > 0; id = _visits[id].Parent)
        {
            moves.Push(_visits[id].Move);
        }

        var trace = new StringBuilder("A is the primary, and its replicas are current.\n");
        foreach (var (index, move) in moves.Index())
        {
            trace.Append($"{index + 1,3}. {move}\n");
        }

        return trace.Append(violation).ToString();
    }
}

/// <summary>A transition. It's external if it's a write, an operation, or a fault.</summary>
internal readonly record struct Move(string Text, int Node, int Other, bool IsExternal)
{
    public static char Name(int node) => (char)('A' + node);

    public override string ToString() => string.Format(null, Text, Name(Node), Name(Other));
}
