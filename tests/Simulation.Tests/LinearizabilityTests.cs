using Simulation.Checkers;
using Simulation.Clients;

namespace Simulation.Tests;

/// <summary>Tests for the linearizability checker.</summary>
public sealed class LinearizabilityTests
{
    private long _events;

    [Fact]
    public void A_counter_with_many_unacknowledged_increments_is_checked_within_the_step_limit() =>
        Assert.True(Linearizability.TryCheck(
            "n0",
            [
                .. Enumerable.Range(0, 40).Select(_ => Pending("INCR", "n0")),
                Completed("$20", "GET", "n0"),
                Completed(":21", "INCR", "n0"),
            ]));

    /// <summary>
    /// Every lock could have expired at any time, but none did before its release. Only the final read reveals that the first <c>DEL</c>
    /// took effect last.
    /// </summary>
    [Fact]
    public void Many_locks_that_may_have_expired_are_checked_within_the_step_limit()
    {
        List<Operation> history = [Pending("DEL", "x0")];
        for (var i = 0; i < 40; i++)
        {
            history.Add(Completed("+OK", "SET", "x0", $"v{i}", "NX", "PX", "50"));
            history.Add(Completed(":1", "DEL", "x0"));
        }

        Assert.True(Linearizability.TryCheck("x0", [.. history, Completed("+OK", "SET", "x0", "last"), Completed("_", "GET", "x0")]));
    }

    /// <summary>
    /// Checks a history the size of a one-minute run with real clients: several thousand operations, some with unknown outcomes.
    /// </summary>
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Thousands_of_lock_operations_are_checked_within_the_step_limit(int seed) =>
        Assert.True(Linearizability.TryCheck("x0", LockHistory(new Random(seed), operations: 4000)));

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [Trait("Duration", "Long")]
    public void A_lock_with_two_owners_is_detected_among_thousands_of_operations(int seed)
    {
        var history = LockHistory(new Random(seed), operations: 4000);
        var reads = history.Where(operation => operation.Commands[0][0] == "GET" && operation.Result?[0] == '$').ToArray();
        reads[reads.Length / 2].Result = reads[(reads.Length / 2) - 50].Result;

        Assert.Throws<ViolationException>(() => Linearizability.TryCheck("x0", history));
    }

    [Theory]
    [InlineData(":4", true)]
    [InlineData(":3", false)]
    public void A_value_that_was_never_read_keeps_its_length(string length, bool isValid)
    {
        Operation[] history = [Pending("SET", "s0", "v3"), Completed(length, "APPEND", "s0", "v9"), Completed("+OK", "SET", "s0", "v10")];

        Assert.Equal(isValid, Record.Exception(() => Linearizability.TryCheck("s0", history)) is null);
    }

    [Fact]
    public void A_counter_above_the_number_of_increments_is_detected() =>
        Assert.Throws<ViolationException>(() => Linearizability.TryCheck("n0", [Pending("INCR", "n0"), Completed(":3", "INCR", "n0")]));

    [Fact]
    public void A_stale_read_is_detected() =>
        Assert.Throws<ViolationException>(() => Linearizability.TryCheck(
            "s0", [Completed("+OK", "SET", "s0", "a"), Completed("+OK", "SET", "s0", "b"), Completed("$a", "GET", "s0")]));

    /// <summary>Generates a linearizable history in which clients acquire, read and release a lock that can expire.</summary>
    private static List<Operation> LockHistory(Random random, int operations)
    {
        const int Clients = 5;
        var history = new List<Operation>();
        var running = new Operation?[Clients];
        string? owner = null;
        for (long now = 0; history.Count < operations; now++)
        {
            owner = random.Next(30) == 0 ? null : owner;
            var client = random.Next(Clients);
            if (running[client] is { } operation)
            {
                var reply = Execute(operation.Commands[0]);

                // One in 50 operations has an unknown outcome.
                if (random.Next(50) > 0)
                {
                    (operation.Result, operation.CompletedAt) = (reply, now);
                }

                running[client] = null;
                continue;
            }

            string[] command = random.Next(3) switch
            {
                0 => ["SET", "x0", $"v{now}", "NX", "PX", "50"],
                1 => ["DEL", "x0"],
                _ => ["GET", "x0"],
            };
            running[client] = new Operation(client, "x0", [command]) { InvokedAt = now };
            history.Add(running[client]!);
        }

        return history;

        string Execute(string[] command)
        {
            var before = owner;
            owner = command[0] switch { "SET" => owner ?? command[2], "DEL" => null, _ => owner };
            return command[0] switch
            {
                "SET" => before is null ? "+OK" : "_",
                "DEL" => before is null ? ":0" : ":1",
                _ => before is null ? "_" : $"${before}",
            };
        }
    }

    private Operation Pending(params string[] command) => new(1, command[1], [command]) { InvokedAt = _events++ };

    private Operation Completed(string result, params string[] command) =>
        new(1, command[1], [command]) { InvokedAt = _events++, CompletedAt = _events++, Result = result };
}
