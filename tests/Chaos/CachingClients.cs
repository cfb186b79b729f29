using System.Globalization;
using RedisLib;
using Simulation.Checkers;
using TestServers;

namespace Chaos;

/// <summary>
/// Four connections with near caches, which increment and read the same counters. A counter only grows, so a read is stale if its value
/// is below one that any client had been told before the read began.
/// </summary>
internal sealed class CachingClients : IAsyncDisposable
{
    /// <summary>The most reads in flight. They pile up while the group has no leader.</summary>
    private const int MaxOpenReads = 1024;

    private readonly Lock _lock = new();
    private readonly Counter[] _counters = [.. Enumerable.Range(0, 8).Select(number => new Counter($"cached:{number}"))];
    private readonly HangingLinks _links = new();
    private readonly IRedisConnection[] _clients;
    private readonly Action<string> _tell;
    private long _reads;
    private long _localReads;
    private long _staleReads;
    private long _lostWrites;

    public CachingClients(RaftGroupServers group, Action<string> tell)
    {
        _tell = tell;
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

            // This client keeps its links to a paused leader, so only the end of its lease protects it.
            RedisConnection.Create(options with { CommandTimeout = options.OperationTimeout }),
            RedisConnection.Create(options with { TimeProvider = _links }),
        ];
    }

    public Task RunAsync(int seed, CancellationToken ending) => Task.WhenAll(
        [HangAsync(new Random(seed), ending), .. _clients.Select((client, index) => UseAsync(client, new Random(seed + index), ending))]);

    /// <summary>Compares the counters of the healed group with the acknowledged increments.</summary>
    /// <returns>The figures of the run.</returns>
    /// <exception cref="ViolationException">A read was stale, or a write is lost.</exception>
    /// <exception cref="TimeoutException">Reads do not become local again.</exception>
    public async Task<string> JudgeAsync(TimeSpan healedWithin)
    {
        foreach (var counter in _counters)
        {
            ReadResult last = default;
            await Eventually.Is(async () => (last = await _clients[0].ReadAsync(counter.Key)).IsLocal, healedWithin);
            _lostWrites += Math.Max(0, counter.Highest - NumberOf(last));
        }

        var figures = $"{_clients.Length} caching clients: {_reads} reads, {_localReads} local, {_staleReads} stale; "
            + $"{_counters.Sum(counter => counter.Acknowledged.Count)} writes, {_lostWrites} lost";
        ViolationException.Require(_lostWrites == 0, "I1", figures);
        ViolationException.Require(_staleReads == 0, "I2", figures);
        return figures;
    }

    public async ValueTask DisposeAsync() => await Task.WhenAll(_clients.Select(client => client.DisposeAsync().AsTask()));

    private static long NumberOf(ReadResult read) => long.Parse(read.Text ?? "0", CultureInfo.InvariantCulture);

    private static Task PauseAsync(int milliseconds) => Task.Delay(TimeSpan.FromMilliseconds(milliseconds), TimeProvider.System);

    /// <summary>On one machine an invalidation is faster than the group's disks. Only a hung link shows whether writes wait.</summary>
    private async Task HangAsync(Random random, CancellationToken ending)
    {
        while (!ending.IsCancellationRequested)
        {
            await PauseAsync(random.Next(200, 2000));
            _links.Hang();
            await PauseAsync(random.Next(20, 700));
            _links.Resume();
        }
    }

    private async Task UseAsync(IRedisConnection writer, Random random, CancellationToken ending)
    {
        var reads = new List<Task>();
        while (!ending.IsCancellationRequested)
        {
            var counter = _counters[random.Next(_counters.Length)];
            if (random.Next(8) == 0)
            {
                await IncrementAsync(writer, counter);
            }

            // All clients read right after a write, and one that hangs does not hold up the others.
            reads.RemoveAll(read => read.IsCompletedSuccessfully);
            reads.AddRange(_clients.Take(MaxOpenReads - reads.Count).Select(reader => ReadAsync(reader, counter)));
            await PauseAsync(random.Next(1, 15));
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
                    _tell($"{counter.Key} is incremented to {value} a second time");
                }
            }
        }
        catch (RedisUnavailableException)
        {
            // The counter may have grown or not.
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
                counter.Highest = Math.Max(counter.Highest, NumberOf(read));
                _reads++;
                _localReads += read.IsLocal ? 1 : 0;
                if (NumberOf(read) < floor)
                {
                    _staleReads++;
                    _tell($"{counter.Key} is read as {read.Text} after {floor}, from {read.ServedBy}{(read.IsLocal ? ", cached" : "")}");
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
        /// <summary>The highest value that a client was told.</summary>
        public long Highest { get; set; }

        /// <summary>The replies to increments.</summary>
        public HashSet<long> Acknowledged { get; } = [];
    }
}
