using System.Runtime.InteropServices;
using Simulation.Clients;
using Simulation.Models;

namespace Simulation.Checkers;

/// <summary>
/// Checks linearizability (invariant I2): the replies must match those of a single server that executes each operation atomically at some
/// point between its invocation and its completion.
/// </summary>
/// <remarks>
/// <para>This is the Wing and Gong algorithm with Lowe's memoization. Each candidate is tried as the next operation, and the same
/// combination of executed operations and state is never explored twice.</para>
/// <para>An operation with an unknown outcome may have taken effect at any time after its invocation, or not at all. A wrong guess about
/// such an operation is detected late and is expensive, so these operations are tried only when no other operation fits. The search
/// backtracks if it has already reached the same state with a subset of them.</para>
/// </remarks>
internal sealed class Linearizability
{
    /// <summary>
    /// The maximum number of search steps. A history that needs more is reported as undecided, because checking it could take hours.
    /// </summary>
    private const int MaxSteps = 1_000_000;

    private readonly Operation[] _operations;
    private readonly Event _head = new();
    private readonly ExecutedSet _done;

    /// <summary>
    /// The visited search states. The key is the set of executed operations with known outcomes plus the model state. The value lists the
    /// sets of unknown-outcome operations that led there.
    /// </summary>
    private readonly Dictionary<(string Told, string State), List<ulong[]>> _seen = [];

    /// <summary>
    /// For each operation with an unknown outcome, the index of the previous such operation with the same commands, or -1.
    /// </summary>
    /// <remarks>
    /// Identical operations are interchangeable, so they are tried only in invocation order. Otherwise, the search would explore every
    /// subset of a counter's unacknowledged <c>INCR</c> commands.
    /// </remarks>
    private readonly int[] _duplicates;

    /// <summary>
    /// The values that were set with a TTL. The model lets them expire at any time, because the leader's clock can be arbitrarily wrong.
    /// </summary>
    private readonly HashSet<string> _expiring;

    private Linearizability(IReadOnlyList<Operation> operations)
    {
        var results = string.Join(' ', operations.Select(operation => operation.Result));
        _operations = [.. operations.Where(operation => !operation.HasFailed).Select(operation => MaskUnreadValue(operation, results))
            .OrderBy(operation => operation.InvokedAt)];
        _done = new ExecutedSet([.. _operations.Select(operation => operation.Result is null)]);
        _duplicates = FindDuplicates(_operations);
        _expiring = [.. _operations.Where(operation => operation.Commands is [["SET", _, _, .., "PX", _]])
            .Select(operation => $"{operation.Commands[0][1]}=${operation.Commands[0][2]}")];
    }

    /// <summary>Checks that the operations on a group of keys are linearizable.</summary>
    /// <returns><see langword="false"/> if the search reached its step limit without a result.</returns>
    public static bool TryCheck(string keys, IReadOnlyList<Operation> operations)
    {
        var decided = new Linearizability(operations).Search();
        ViolationException.Require(
            decided != false,
            "I2",
            $"the history of {keys} is not linearizable:\n{string.Join('\n', operations.Where(operation => !operation.HasFailed))}");
        return decided is not null;
    }

    /// <summary>
    /// Replaces the value of an unknown-outcome write with a placeholder if no client ever read that value. This makes such writes
    /// interchangeable, which shrinks the search.
    /// </summary>
    private static Operation MaskUnreadValue(Operation operation, string results) =>
        operation is { Result: null, Commands: [[("SET" or "RPUSH" or "FUNCTION") and var name, var key, var value, .. var rest]] }
            && !results.Contains(value, StringComparison.Ordinal)
            ? operation with { Commands = [[name, key, new string(rest.Contains("PX") ? '!' : '?', value.Length), .. rest]] }
            : operation;

    private static int[] FindDuplicates(Operation[] operations)
    {
        var duplicates = new int[operations.Length];
        var last = new Dictionary<string, int>();
        for (var i = 0; i < operations.Length; i++)
        {
            duplicates[i] = -1;
            if (operations[i].Result is null)
            {
                var commands = operations[i].Commands.Select(command => string.Join(' ', command.TakeWhile(word => word != "PX")));
                var what = $"{operations[i].Expected} {string.Join('\n', commands)}";
                duplicates[i] = last.GetValueOrDefault(what, -1);
                last[what] = i;
            }
        }

        return duplicates;
    }

    /// <summary>Returns whether a valid linearization exists, or <see langword="null"/> if the search reached its step limit.</summary>
    private bool? Search()
    {
        Link();
        var undone = new Stack<(Event? Call, string State)>();
        var state = "";
        var entry = _head.Next;
        var isUnknownTried = false;

        // The search succeeds when the only remaining operations are those that never completed.
        for (var steps = 0; entry is { IsPending: false };)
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

                // A matching read doesn't change the state, so there is no need to try other operations in its place.
                (entry, isUnknownTried) = call is null ? (_head.Next, true)
                    : _operations[call.Number].IsRead ? (call.Match, true)
                    : (call.Next, IsUnknown(call));
                continue;
            }
            else
            {
                return false;
            }

            if (++steps > MaxSteps)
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

    /// <summary>
    /// Tries to execute an operation as the next step. The result must match the reply that the client received. An operation with an
    /// unknown outcome is skipped if it wouldn't change the state.
    /// </summary>
    private bool TryExecute(int number, string state, out string after)
    {
        var operation = _operations[number];
        after = state;
        if ((_duplicates[number] is >= 0 and var duplicate && !_done.Contains(duplicate))
            || (operation.Expected is { } expected && CommandModel.GetValue(state, operation.Commands[0][1]) != $"${expected}"))
        {
            return false;
        }

        (after, var reply) = CommandModel.Execute(state, operation.Commands, operation.IsTransaction || operation.Expected is not null);
        if (operation.Result is null ? after == state : operation.Result != reply)
        {
            return false;
        }

        _done.Add(number);
        var isNew = TryVisit(after);
        _done.Remove(number);
        return isNew;
    }

    /// <summary>Tries to expire the only value in the state, provided that the value was set with a TTL.</summary>
    private bool TryExpire(string state, out string after)
    {
        after = "";
        return _expiring.Contains(state) && TryVisit(after);
    }

    /// <summary>
    /// Records a search state. Returns <see langword="false"/> if the state was already reached with at least the same operations still
    /// available.
    /// </summary>
    private bool TryVisit(string state)
    {
        ref var unknowns = ref CollectionsMarshal.GetValueRefOrAddDefault(_seen, (_done.KnownKey, state), out _);
        unknowns ??= [];
        if (unknowns.Exists(_done.ContainsAllUnknown))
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
            var end = new Event { Number = i, IsPending = _operations[i].CompletedAt == long.MaxValue };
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

    /// <summary>An invocation or completion event in the linked list of operations that haven't been executed yet.</summary>
    private sealed class Event
    {
        public int Number { get; init; }

        /// <summary>
        /// Gets the completion event that matches this invocation, or <see langword="null"/> if this event is a completion.
        /// </summary>
        public Event? Match { get; init; }

        /// <summary>
        /// Gets a value indicating whether this is the placeholder completion event of an operation that never completed.
        /// </summary>
        public bool IsPending { get; init; }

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
