using System.Globalization;
using RedisLib;
using Simulation.Checkers;
using TestServers;

namespace Chaos;

/// <summary>
/// Runs four near cache clients that increment and read the same counters. Counters only increase, so a read is stale if it returns less
/// than a value that any client received before the read began.
/// </summary>
internal sealed class CachingClients : IAsyncDisposable
{
    /// <summary>The maximum number of reads in flight. Reads accumulate while the group has no leader.</summary>
    private const int MaxOpenReads = 1024;

    /// <summary>The rate limit for each client's rounds of reads, which gives the caches time to fill between writes.</summary>
    private static readonly TimeSpan ReadInterval = TimeSpan.FromMilliseconds(8);

    private readonly Lock _lock = new();
    private readonly Counter[] _counters = [.. Enumerable.Range(0, 8).Select(number => new Counter($"cached:{number}"))];
    private readonly HangingLinks _links = new();
    private readonly IRedisConnection[] _clients;
    private readonly Action<string> _log;
    private long _reads;
    private long _localReads;
    private long _staleReads;
    private long _lostWrites;

    public CachingClients(RaftGroupServers group, Action<string> log)
    {
        _log = log;
        var options = new RedisOptions
        {
            Mode = RedisMode.Raft,
            Endpoints = [.. group.Servers.Select(server => server.Endpoint)],
            OperationTimeout = TimeSpan.FromSeconds(3),
            NearCache = new(),
        };
        _clients =
        [
            RedisConnection.Create(options),
            RedisConnection.Create(options with { NearCache = new() { MaxEntries = _counters.Length - 2 } }),

            // This client stays connected to a paused leader, so only lease expiration protects it from stale reads.
            RedisConnection.Create(options with { CommandTimeout = options.OperationTimeout }),
            RedisConnection.Create(options with { TimeProvider = _links }),
        ];
    }

    public Task RunAsync(Traffic traffic, int seed, CancellationToken stopToken) => Task.WhenAll(
        [HangAsync(traffic, new Random(seed), stopToken), .. _clients.Select((client, index) =>
            UseAsync(client, new Random(seed + index), stopToken))]);

    /// <summary>Compares the final counter values with the acknowledged increments after the group has recovered.</summary>
    /// <returns>A summary of the run's statistics.</returns>
    /// <exception cref="ViolationException">A read was stale or a write was lost.</exception>
    /// <exception cref="TimeoutException">The near cache didn't resume serving reads in time.</exception>
    public async Task<string> VerifyAsync(TimeSpan healedWithin)
    {
        foreach (var counter in _counters)
        {
            ReadResult last = default;
            await Eventually.Is(async () => (last = await _clients[0].ReadAsync(counter.Key)).IsLocal, healedWithin);
            _lostWrites += Math.Max(0, counter.Highest - ParseCounter(last));
        }

        var summary = $"{_clients.Length} caching clients: {_reads} reads, {_localReads} local, {_staleReads} stale; "
            + $"{_counters.Sum(counter => counter.Acknowledged.Count)} writes, {_lostWrites} lost";
        ViolationException.Require(_lostWrites == 0, "I1", summary);
        ViolationException.Require(_staleReads == 0, "I2", summary);
        return summary;
    }

    public async ValueTask DisposeAsync() => await Task.WhenAll(_clients.Select(client => client.DisposeAsync().AsTask()));

    private static long ParseCounter(ReadResult read) => long.Parse(read.Text ?? "0", CultureInfo.InvariantCulture);

    /// <summary>
    /// Periodically stalls one client's connections. On a single machine, invalidations are faster than disk writes, so only a stalled
    /// connection reveals whether writes wait for them.
    /// </summary>
    private async Task HangAsync(Traffic traffic, Random random, CancellationToken stopToken)
    {
        while (!stopToken.IsCancellationRequested)
        {
            await traffic.WaitForOperationsAsync(random.Next(100, 1000));
            _links.Hang();
            await traffic.WaitForOperationsAsync(random.Next(10, 350));
            _links.Resume();
        }
    }

    private async Task UseAsync(IRedisConnection writer, Random random, CancellationToken stopToken)
    {
        var reads = new List<Task>();
        using var rateLimit = new PeriodicTimer(ReadInterval);
        while (!stopToken.IsCancellationRequested && await rateLimit.WaitForNextTickAsync(CancellationToken.None))
        {
            var counter = _counters[random.Next(_counters.Length)];
            if (random.Next(8) == 0)
            {
                await IncrementAsync(writer, counter);
            }

            // Make all clients read right after a write. The reads aren't awaited, so a stalled client doesn't block the others.
            reads.RemoveAll(read => read.IsCompletedSuccessfully);
            reads.AddRange(_clients.Take(MaxOpenReads - reads.Count).Select(reader => ReadAsync(reader, counter)));
        }

        await Task.WhenAll(reads);
    }

    private async Task IncrementAsync(IRedisConnection client, Counter counter)
    {
        try
        {
            var floor = counter.Highest;
            var value = (await client.ExecuteAsync(RedisCommand.Create("INCR", counter.Key))).AsInt64();
            lock (_lock)
            {
                counter.Highest = Math.Max(counter.Highest, value);
                if (!counter.Acknowledged.Add(value) || value <= floor)
                {
                    _lostWrites++;
                    _log($"{counter.Key} was incremented to {value} a second time");
                }
            }
        }
        catch (RedisUnavailableException)
        {
            // The increment may or may not have been applied.
        }
    }

    private async Task ReadAsync(IRedisConnection client, Counter counter)
    {
        try
        {
            var floor = counter.Highest;
            var read = await client.ReadAsync(counter.Key);
            lock (_lock)
            {
                counter.Highest = Math.Max(counter.Highest, ParseCounter(read));
                _reads++;
                _localReads += read.IsLocal ? 1 : 0;
                if (ParseCounter(read) < floor)
                {
                    _staleReads++;
                    _log($"{counter.Key} returned {read.Text} after {floor}, from {read.ServedBy}{(read.IsLocal ? ", cached" : "")}");
                }
            }
        }
        catch (RedisUnavailableException)
        {
            // The group has no leader.
        }
    }

    private sealed record Counter(string Key)
    {
        /// <summary>Gets or sets the highest value that any client has received.</summary>
        public long Highest { get; set; }

        /// <summary>Gets the values returned by acknowledged increments.</summary>
        public HashSet<long> Acknowledged { get; } = [];
    }
}
