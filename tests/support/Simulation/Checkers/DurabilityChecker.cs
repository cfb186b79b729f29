using System.Globalization;
using Simulation.Clients;

namespace Simulation.Checkers;

/// <summary>
/// Checks invariant I1: no acknowledged write is lost. The check uses counters and lists, which can be verified cheaply regardless of the
/// length of the history.
/// </summary>
internal static class DurabilityChecker
{
    /// <summary>Checks a complete history, which must end with a read of every key.</summary>
    public static void Check(IReadOnlyList<Operation> operations)
    {
        foreach (var keys in operations.Where(operation => operation is { HasFailed: false, Keys.Length: > 0 })
            .GroupBy(operation => operation.Keys, StringComparer.Ordinal))
        {
            if (keys.Key[0] == 'n')
            {
                CheckCounter(keys.Key, [.. keys]);
            }
            else if (keys.Key[0] is 'l' or 'q' or 'p')
            {
                CheckList(keys.Key, [.. keys]);
            }
        }
    }

    private static void CheckCounter(string key, Operation[] operations)
    {
        var increments = operations.Where(operation => operation.Commands[0][0] == "INCR").ToArray();
        var known = increments.Count(operation => operation.Result is not null);
        var last = operations[^1].Result;
        var value = last == "_" ? 0 : int.Parse(last.AsSpan(1), CultureInfo.InvariantCulture);
        ViolationException.Require(
            value >= known && value <= increments.Length,
            "I1",
            $"the final value of {key} is {value} after {known} acknowledged and {increments.Length - known} unacknowledged increments");
    }

    private static void CheckList(string key, Operation[] operations)
    {
        if (operations.Any(operation =>
            operation.Commands[0][0] == "DEL" || (operation.Commands[0][0] is "LPOP" or "BLPOP" && operation.Result is null)))
        {
            return;
        }

        var results = string.Join(' ', operations.Where(operation =>
            operation == operations[^1] || operation.Commands[0][0] is "LPOP" or "BLPOP").Select(operation => operation.Result));
        var items = results.Split(' ', '[', ']', '$').ToHashSet(StringComparer.Ordinal);
        foreach (var pushed in operations.Where(operation => operation.Commands[0][0] == "RPUSH" && operation.Result is not null))
        {
            ViolationException.Require(items.Contains(pushed.Commands[0][2]), "I1", $"{pushed} was never popped but is missing from {key}");
        }
    }
}
