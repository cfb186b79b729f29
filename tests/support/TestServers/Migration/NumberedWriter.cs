using System.Diagnostics;
using RedisLib;

namespace TestServers.Migration;

/// <summary>
/// Appends consecutive numbers to a list at a steady rate without waiting for replies. The list then reveals lost, duplicated or reordered
/// writes.
/// </summary>
public sealed class NumberedWriter : IAsyncDisposable
{
    /// <summary>
    /// The maximum number of writes in flight, which is half of a connection's limit. The writer slows down when it reaches this number.
    /// </summary>
    private const int MaxInFlight = 4000;

    private readonly IRedisConnection _connection;
    private readonly string _key = $"writes:{Guid.NewGuid():N}";
    private readonly List<Task<Write>> _writes = [];
    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private readonly Task _writing;
    private volatile bool _isStopping;
    private int _started;
    private int _completed;

    /// <summary>Starts writing in the background.</summary>
    public NumberedWriter(IRedisConnection connection, int perSecond)
    {
        _connection = connection;
        _writing = Task.Run(() => RunAsync(perSecond));
    }

    /// <summary>Gets the time elapsed since the writer started.</summary>
    public TimeSpan Now => _clock.Elapsed;

    /// <summary>Waits until all writes started so far, plus the specified number of additional writes, have completed.</summary>
    public Task WaitForAsync(int writes)
    {
        var wanted = Volatile.Read(ref _started) + writes;
        return Eventually.Is(() => Volatile.Read(ref _completed) >= wanted, TimeSpan.FromMinutes(1));
    }

    /// <summary>Stops writing and compares the acknowledged writes with the contents of the list.</summary>
    public async Task<WriteCounts> CountAsync()
    {
        await DisposeAsync();
        var writes = await Task.WhenAll(_writes);
        var list = (await _connection.QueryAsync(RedisCommand.Create("LRANGE", _key, 0, -1))).AsArray()
            .Select(one => one.AsInt64()).ToList();
        var found = list.ToHashSet();
        return new WriteCounts(
            Lost: writes.Where((write, number) => write.IsAcknowledged && !found.Contains(number)).Count(),
            Duplicated: list.Count - found.Count,
            OutOfOrder: list.Zip(list.Skip(1)).Count(pair => pair.First > pair.Second),
            Failed: writes.Count(write => !write.IsAcknowledged));
    }

    /// <summary>
    /// Returns the durations of the writes that completed at or after the specified time. The writer must be stopped first.
    /// </summary>
    public async Task<TimeSpan[]> DurationsAsync(TimeSpan from) =>
        [.. (await Task.WhenAll(_writes)).Where(write => write.End >= from).Select(write => write.End - write.Start)];

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        _isStopping = true;
        await _writing;
        _clock.Stop();
    }

    private async Task RunAsync(int perSecond)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(2));
        while (!_isStopping && await timer.WaitForNextTickAsync())
        {
            while (_started < Now.TotalSeconds * perSecond && _started - Volatile.Read(ref _completed) < MaxInFlight)
            {
                _writes.Add(WriteAsync(_started++));
            }
        }

        await Task.WhenAll(_writes);
    }

    private async Task<Write> WriteAsync(int number)
    {
        var start = Now;
        try
        {
            await _connection.ExecuteAsync(RedisCommand.Create("RPUSH", _key, number));
            return new Write(start, Now, IsAcknowledged: true);
        }
        catch (RedisException)
        {
            return new Write(start, Now, IsAcknowledged: false);
        }
        finally
        {
            Interlocked.Increment(ref _completed);
        }
    }

    private readonly record struct Write(TimeSpan Start, TimeSpan End, bool IsAcknowledged);
}

/// <summary>The numbers of lost, duplicated, reordered and failed writes of a <see cref="NumberedWriter"/>.</summary>
public sealed record WriteCounts(int Lost = 0, int Duplicated = 0, int OutOfOrder = 0, int Failed = 0);
