using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using RedisLib;
using Simulation.Checkers;
using TestServers;

namespace Chaos.Loads;

/// <summary>
/// Generates continuous write load from many concurrent RedisLib callers. Each caller writes increasing numbers to its own keys, so a key's
/// final value must be at least the last acknowledged value.
/// </summary>
internal sealed class Writers : IAsyncDisposable
{
    /// <summary>The number of keys in the data set.</summary>
    public const int Keys = Callers * KeysPerCaller;

    /// <summary>
    /// The number of concurrent callers needed to saturate a Raft group. Together, their keys make up a data set of about 50 MB.
    /// </summary>
    private const int Callers = 200;
    private const int KeysPerCaller = 250;
    private const int ValueBytes = 1000;

    /// <summary>
    /// The time after which a call counts as failed. The client's default timeout is longer than a failover and would hide a stalled group.
    /// </summary>
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(1);

    private readonly IRedisConnection _connection;
    private readonly CancellationTokenSource _stop = new();
    private readonly long[][] _acknowledged = [.. Enumerable.Range(0, Callers).Select(_ => new long[KeysPerCaller])];
    private readonly ConcurrentDictionary<string, int> _errors = new();
    private readonly Task[] _running;
    private long _count;
    private long _slowest;

    public Writers(RaftGroupServers group)
    {
        _connection = RedisConnection.Create(new RedisOptions
        {
            Mode = RedisMode.Raft,
            Endpoints = [.. group.Servers.Select(server => server.Endpoint)],
            OperationTimeout = CallTimeout,
        });
        _running = [.. Enumerable.Range(0, Callers).Select(RunAsync)];
    }

    /// <summary>Gets the number of acknowledged writes.</summary>
    public long Count => Interlocked.Read(ref _count);

    /// <summary>Gets the duration of the slowest call.</summary>
    public TimeSpan Slowest => TimeSpan.FromTicks(Interlocked.Read(ref _slowest));

    /// <summary>Gets a summary of the failed calls, grouped by error type.</summary>
    public string Errors => _errors.IsEmpty ? "no errors" : string.Join(", ", _errors.Select(error => $"{error.Value} {error.Key}"));

    /// <summary>Gets the number of failed calls.</summary>
    public int Failed => _errors.Values.Sum();

    /// <summary>Stops the load and verifies that all acknowledged writes are present.</summary>
    /// <exception cref="ViolationException">An acknowledged write was lost (invariant I1).</exception>
    public async Task VerifyAsync()
    {
        await _stop.CancelAsync();
        await Task.WhenAll(_running);
        for (var caller = 0; caller < Callers; caller++)
        {
            for (var key = 0; key < KeysPerCaller; key++)
            {
                if (_acknowledged[caller][key] is > 0 and var acknowledged)
                {
                    var name = GetKey(caller, key);
                    var text = (await _connection.ReadAsync(name)).Text;
                    var found = text is null ? 0 : long.Parse(text.AsSpan().TrimEnd('.'), CultureInfo.InvariantCulture);
                    ViolationException.Require(found >= acknowledged, "I1", $"{name} is {found}, but {acknowledged} was acknowledged");
                }
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await Task.WhenAll(_running);
        await _connection.DisposeAsync();
        _stop.Dispose();
    }

    private static string GetKey(int caller, int key) => $"writer:{caller}:{key}";

    private async Task RunAsync(int caller)
    {
        await Task.Yield();
        for (var number = 1L; !_stop.IsCancellationRequested; number++)
        {
            var key = (int)(number % KeysPerCaller);
            var value = System.Text.Encoding.ASCII.GetBytes(number.ToString(CultureInfo.InvariantCulture).PadRight(ValueBytes, '.'));
            var start = Stopwatch.GetTimestamp();
            try
            {
                await _connection.WriteAsync(GetKey(caller, key), value);
                _acknowledged[caller][key] = number;
                Interlocked.Increment(ref _count);
            }
            catch (RedisException exception)
            {
                _errors.AddOrUpdate(
                    exception is RedisUnavailableException { MayHaveBeenApplied: true } ? "unknown outcome" : exception.GetType().Name,
                    1,
                    (_, count) => count + 1);
            }

            RecordLatency(Stopwatch.GetElapsedTime(start).Ticks);
        }
    }

    private void RecordLatency(long ticks)
    {
        for (var slowest = Interlocked.Read(ref _slowest); ticks > slowest; slowest = Interlocked.Read(ref _slowest))
        {
            Interlocked.CompareExchange(ref _slowest, ticks, slowest);
        }
    }
}
