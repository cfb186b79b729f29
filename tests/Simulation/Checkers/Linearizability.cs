using System.Runtime.InteropServices;
using Simulation.Clients;
using Simulation.Models;

namespace Simulation.Checkers;

/// <summary>
/// I2: what clients were told is what one server would have told them that executes each operation at one moment between its invocation and
/// its completion. The search is that of Wing and Gong with the memory of Lowe: operations are tried in turn as the next one, and no
/// set of executed operations is looked at twice with the same state.
/// </summary>
/// <remarks>
/// An operation of which nobody knows may have happened at any time since, or never: the more of them there are, the more a wrong choice among them costs,
/// and it shows late. So they are tried where nothing else fits; and where the same was reached before with fewer of them, the search goes back.
/// </remarks>
internal sealed class Linearizability
{
    /// <summary>A history for which more operations are tried is not decided: it would take hours, and says more about the search than about the server.</summary>
    private const int MostSteps = 1_000_000;

    private readonly Operation[] _operations;
    private readonly Event _head = new();
    private readonly DoneSet _done;

    /// <summary>The states that were reached, by what was done that clients were told of.</summary>
    private readonly Dictionary<(string Told, string State), List<ulong[]>> _seen = [];

    /// <summary>
    /// For an operation that nobody knows of, the one before it with the same commands, else -1. They cannot be told apart, so they are executed in
    /// their order only: or a counter would be looked at with each choice among the INCRs that nobody knows of.
    /// </summary>
    private readonly int[] _twins;

    /// <summary>The values that were set with a time to live. They may go at any time after: how the leader's clock runs nobody knows.</summary>
    private readonly HashSet<string> _mortal;

    private Linearizability(IReadOnlyList<Operation> operations)
    {
        var results = string.Join(' ', operations.Select(operation => operation.Result));
        _operations = [.. operations.Where(operation => !operation.HasFailed).Select(operation => WithoutUnseen(operation, results)).OrderBy(operation => operation.InvokedAt)];
        _done = new DoneSet([.. _operations.Select(operation => operation.Result is null)]);
        _twins = TwinsOf(_operations);
        _mortal = [.. _operations.Where(operation => operation.Commands is [["SET", _, _, .., "PX", _]]).Select(operation => $"{operation.Commands[0][1]}=${operation.Commands[0][2]}")];
    }

    /// <summary>Judges the operations on some keys.</summary>
    /// <returns>False when it took too long.</returns>
    public static bool TryJudge(string keys, IReadOnlyList<Operation> operations)
    {
        var decided = new Linearizability(operations).Search();
        ViolationException.Require(decided != false, "I2", $"what was told of {keys} is not what one server would tell:\n{string.Join('\n', operations.Where(operation => !operation.HasFailed))}");
        return decided is not null;
    }

    /// <summary>Has all values be the same that were written by who knows when and that nobody has seen: they cannot be told apart either.</summary>
    private static Operation WithoutUnseen(Operation operation, string results) =>
        operation is { Result: null, Commands: [[("SET" or "RPUSH" or "FUNCTION") and var name, var key, var value, .. var rest]] } && !results.Contains(value, StringComparison.Ordinal)
            ? operation with { Commands = [[name, key, new string(rest.Contains("PX") ? '!' : '?', value.Length), .. rest]] }
            : operation;

    private static int[] TwinsOf(Operation[] operations)
    {
        var twins = new int[operations.Length];
        var last = new Dictionary<string, int>();
        for (var i = 0; i < operations.Length; i++)
        {
            twins[i] = -1;
            if (operations[i].Result is null)
            {
                var what = $"{operations[i].Expected} {string.Join('\n', operations[i].Commands.Select(command => string.Join(' ', command.TakeWhile(word => word != "PX"))))}";
                twins[i] = last.GetValueOrDefault(what, -1);
                last[what] = i;
            }
        }

        return twins;
    }

    /// <summary>Whether there is an order; null when that is not known.</summary>
    private bool? Search()
    {
        Link();
        var undone = new Stack<(Event? Call, string State)>();
        var state = "";
        var entry = _head.Next;
        var isUnknownTried = false;

        // All that is left in the end was never completed.
        for (var steps = 0; entry is { IsNever: false };)
        {
            Event? call = null;
            string after;
            if (entry.Match is not null)
            {
                if (IsUnknown(entry) != isUnknownTried || !TryExecute(entry.Number, state, out after))
                {
                    entry = entry.Next;
                    continue;
                }

                call = entry;
            }
            else if (!isUnknownTried)
            {
                isUnknownTried = true;
                entry = _head.Next;
                if (!TryExpire(state, out after))
                {
                    continue;
                }
            }
            else if (undone.TryPop(out var last))
            {
                (call, state) = last;
                if (call is not null)
                {
                    _done.Remove(call.Number);
                    call.Unlift();
                }

                // A read that fits changes nothing, so no other choice in its place could lead further.
                (entry, isUnknownTried) = call is null ? (_head.Next, true)
                    : _operations[call.Number].IsRead ? (call.Match, true)
                    : (call.Next, IsUnknown(call));
                continue;
            }
            else
            {
                return false;
            }

            if (++steps > MostSteps)
            {
                return null;
            }

            undone.Push((call, state));
            state = after;
            if (call is not null)
            {
                _done.Add(call.Number);
                call.Lift();
            }

            entry = _head.Next;
            isUnknownTried = false;
        }

        return true;
    }

    private bool IsUnknown(Event call) => _operations[call.Number].Result is null;

    /// <summary>Executes an operation next, if that gives what its client was told. Where nobody knows, and nothing would come of it, it is left for later or never.</summary>
    private bool TryExecute(int number, string state, out string after)
    {
        var operation = _operations[number];
        after = state;
        if ((_twins[number] is >= 0 and var twin && !_done.Contains(twin))
            || (operation.Expected is { } expected && CommandModel.ValueOf(state, operation.Commands[0][1]) != $"${expected}"))
        {
            return false;
        }

        (after, var reply) = CommandModel.Execute(state, operation.Commands, operation.IsTransaction || operation.Expected is not null);
        if (operation.Result is null ? after == state : operation.Result != reply)
        {
            return false;
        }

        _done.Add(number);
        var isNew = Remember(after);
        _done.Remove(number);
        return isNew;
    }

    /// <summary>Has the only value end that there is, if it has a time to live.</summary>
    private bool TryExpire(string state, out string after)
    {
        after = "";
        return _mortal.Contains(state) && Remember(after);
    }

    /// <summary>Whether this state was not reached yet with as much left to happen, or more.</summary>
    private bool Remember(string state)
    {
        ref var unknowns = ref CollectionsMarshal.GetValueRefOrAddDefault(_seen, (_done.Told, state), out _);
        unknowns ??= [];
        if (unknowns.Exists(_done.HasAllUnknownOf))
        {
            return false;
        }

        unknowns.Add(_done.Unknown);
        return true;
    }

    private void Link()
    {
        var events = new List<(long At, Event Event)>();
        for (var i = 0; i < _operations.Length; i++)
        {
            var end = new Event { Number = i, IsNever = _operations[i].CompletedAt == long.MaxValue };
            events.Add((_operations[i].InvokedAt, new Event { Number = i, Match = end }));
            events.Add((_operations[i].CompletedAt, end));
        }

        var last = _head;
        foreach (var (_, next) in events.OrderBy(entry => entry.At))
        {
            last.Next = next;
            next.Previous = last;
            last = next;
        }
    }

    /// <summary>The invocation or the completion of an operation, in a list of those that are not executed yet.</summary>
    private sealed class Event
    {
        public int Number { get; init; }

        /// <summary>The completion of an invocation.</summary>
        public Event? Match { get; init; }

        /// <summary>Whether it is a completion that nobody knows of.</summary>
        public bool IsNever { get; init; }

        public Event? Next { get; set; }

        public Event? Previous { get; set; }

        public void Lift()
        {
            Unlink();
            Match!.Unlink();
        }

        public void Unlift()
        {
            Match!.Relink();
            Relink();
        }

        private void Unlink()
        {
            Previous!.Next = Next;
            if (Next is not null)
            {
                Next.Previous = Previous;
            }
        }

        private void Relink()
        {
            Previous!.Next = this;
            if (Next is not null)
            {
                Next.Previous = this;
            }
        }
    }
}
