using RedisLib.NearCaching;
using Simulation.Mutants;

namespace Simulation.Clients.Caching;

/// <summary>Reads from a near cache and records cache hits in the history.</summary>
internal sealed class LocalReads(Simulator simulator, int client, ClientProcess process, CacheTable table)
{
    /// <summary>Reads a key from the cache atomically.</summary>
    /// <returns>The value, or <see langword="null"/> on a cache miss.</returns>
    public string? Read(string keys, string[] command)
    {
        if (Find(command) is not { } entry)
        {
            return null;
        }

        var (read, value) = (Begin(keys, [command]), Operation.FormatReply(entry.Value));
        End(read, value);
        return value;
    }

    /// <summary>Reads a key from the cache, pausing between reading the clock and reading the value.</summary>
    public void ReadSlowly(string keys, string[] command)
    {
        if (Stored(command) is not { } early)
        {
            return;
        }

        var (read, began) = (Begin(keys, [command]), process.Now);
        simulator.Scheduler.Schedule(process.RandomDuration() / 2, () =>
        {
            var entry = !process.Has(ClientDefect.TakesValueFirst) ? table.Find(command[1], fields: default, began)
                : early.Lease.IsValidAt(process.Now) ? early
                : null;
            End(read, entry is null ? null : Operation.FormatReply(entry.Value));
        });
    }

    /// <summary>Reads two keys from the cache as one transaction, pausing between the two reads.</summary>
    public void ReadBoth(string keys, string[][] commands)
    {
        if (Find(commands[0]) is not { } first)
        {
            return;
        }

        var read = Begin(keys, commands);
        simulator.Scheduler.Schedule(process.RandomDuration() / 2, () => End(
            read,
            Find(commands[1]) is { } second && (first.IsReadable || process.Has(ClientDefect.ReadsKeysSeparately))
                ? $"[{Operation.FormatReply(first.Value)} {Operation.FormatReply(second.Value)}]"
                : null));
    }

    /// <summary>Returns a cache entry even if its lease has expired.</summary>
    public CacheEntry? Stored(string[] command) => table.Find(command[1], fields: default, TimeSpan.MinValue);

    private CacheEntry? Find(string[] command) =>
        process.IsStalled(ClientThread.Application) ? null : table.Find(command[1], fields: default, process.Now);

    private Operation Begin(string keys, string[][] commands)
    {
        var read = new Operation(client, keys, commands) { Runner = Runner.Cache };
        simulator.History.Invoke(read);

        // The run may end during the pause, so treat the read as failed until it has a value.
        read.HasFailed = true;
        return read;
    }

    private void End(Operation read, string? value)
    {
        if (value is not null)
        {
            read.HasFailed = false;
            simulator.History.Succeed(read, value);
        }
    }
}
