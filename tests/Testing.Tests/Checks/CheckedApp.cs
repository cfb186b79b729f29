using System.Globalization;
using RedisLib;
using RedisTopologies;
using RedisTopologies.Testing;

namespace Testing.Tests.Checks;

/// <summary>
/// An app that stores IDs or a counter in one Redis string. It is correct until a test replaces <see cref="Write"/> or <see cref="Read"/>.
/// </summary>
internal sealed class CheckedApp : IAsyncDisposable
{
    private readonly TestTopology _topology;
    private readonly bool _isCounter;
    private readonly IdList _connection;
    private readonly CancellationTokenSource _stopping = new();
    private Task _background = Task.CompletedTask;

    public CheckedApp(TestTopology topology, bool isCounter, Func<RedisOptions, RedisOptions>? configure = null)
    {
        (_topology, _isCounter) = (topology, isCounter);
        _connection = IdList.WithLongTimeouts(topology, configure ?? (options => options with { ReadFrom = ReadPreference.Master }));
        (Write, Read) = (id => StoreAsync(id), LoadAsync);
    }

    /// <summary>Gets options for a short check, whose writes don't overlap or time out when a busy machine stalls.</summary>
    public static WriteCheckOptions Options { get; } = new()
    {
        WarmUp = TimeSpan.FromMilliseconds(200),
        WriteTimeout = TimeSpan.FromSeconds(20),
        DrainTimeout = TimeSpan.FromSeconds(20),
    };

    /// <summary>Gets a fault that can't lose or fail a write.</summary>
    public static Fault HarmlessFault { get; } = Fault.AddLatency(TimeSpan.FromMilliseconds(5), TimeSpan.FromMilliseconds(200));

    public IRedisConnection Client => _connection.Client;

    public string Key => _connection.Key;

    public string WriteCommand => _isCounter ? "INCRBY" : "APPEND";

    public Func<int, Task> Write { get; set; }

    public Func<Task<string>> Read { get; set; }

    /// <summary>Returns the value that results from adding an ID or an increment to a value.</summary>
    public string Add(string value, int id) => _isCounter ? $"{ParseCounter(value) + 1}" : $"{value}{id} ";

    /// <summary>Returns the number of writes that a value contains.</summary>
    public long Count(string value) => _isCounter ? ParseCounter(value) : ParseIds(value).Length;

    /// <summary>Stores any number of writes with one atomic command.</summary>
    public async Task StoreAsync(params int[] ids) => await Client.ExecuteAsync(
        RedisCommand.Create(WriteCommand, Key, _isCounter ? $"{ids.Length}" : string.Concat(ids.Select(id => $"{id} "))));

    public async Task<string> LoadAsync() => (await Client.ReadAsync(Key)).Text ?? string.Empty;

    public async Task OverwriteAsync(string value) => await Client.ExecuteAsync(RedisCommand.Create("SET", Key, value));

    /// <summary>Runs a background job periodically until the app is disposed.</summary>
    public void Repeat(TimeSpan period, Func<Task> job) => _background = Task.Run(async () =>
    {
        using var timer = new PeriodicTimer(period);
        while (await timer.WaitForNextTickAsync(_stopping.Token))
        {
            await job();
        }
    });

    /// <summary>Runs the ID check or the counter check.</summary>
    public async Task<Result> CheckAsync(Fault fault, WriteCheckOptions options)
    {
        if (_isCounter)
        {
            var next = 0;
            var counter = await _topology.CheckCounterAsync(
                fault, () => Write(Interlocked.Increment(ref next)), async () => ParseCounter(await Read()), options);
            return new(counter.AssertNoneLostOrDuplicated, counter.AssertNoFailedWritesApplied, counter.FailedButApplied, counter.Warnings);
        }

        var ids = await _topology.CheckWritesAsync(fault, id => Write(id), async () => ParseIds(await Read()), options);
        return new(ids.AssertNoneLostOrDuplicated, ids.AssertNoFailedWritesApplied, ids.FailedButApplied.Count, ids.Warnings);
    }

    /// <summary>Runs a check that must throw, and returns the reason.</summary>
    public async Task<FaultCheckFailure> GetFailureAsync(Fault fault, WriteCheckOptions options) =>
        (await Assert.ThrowsAsync<FaultCheckException>(() => CheckAsync(fault, options))).Reason;

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _background.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        _stopping.Dispose();
        await _connection.DisposeAsync();
    }

    private static long ParseCounter(string value) => value.Length == 0 ? 0 : long.Parse(value, CultureInfo.InvariantCulture);

    public static int[] ParseIds(string value) => [.. value.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(int.Parse)];

    /// <summary>Holds the members that the reports of both checks have.</summary>
    internal sealed record Result(
        Action AssertNoneLostOrDuplicated, Action AssertNoFailedWritesApplied, long FailedButApplied, IReadOnlyList<string> Warnings);
}
