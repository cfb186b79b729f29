namespace Operations.Clients;

/// <summary>Sets new keys and deletes the oldest ones through one client, and records each acknowledged write.</summary>
/// <param name="client">The client.</param>
/// <param name="ledger">The ledger, which all writers share.</param>
/// <param name="prefix">The prefix of this writer's keys.</param>
/// <param name="deletes">Whether to delete a key after each SET, which keeps the size of the data constant.</param>
internal sealed class Writer(IClient client, Ledger ledger, string prefix, bool deletes) : IAsyncDisposable
{
    /// <summary>The pause between writes, which is also the shortest window of data loss that a writer is sure to detect.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(10);

    private volatile bool _isRunning;
    private Task _loop = Task.CompletedTask;
    private int _keys;

    /// <summary>Gets the number of acknowledged writes since the last start.</summary>
    public int Acknowledged { get; private set; }

    /// <summary>Gets the number of writes that have succeeded since the last one that failed.</summary>
    public int Streak { get; private set; }

    public string Prefix => prefix;

    public Write? LastWrite { get; private set; }

    /// <summary>Gets or sets the longest time between two acknowledged writes.</summary>
    public TimeSpan LongestPause { get; set; }

    public void Start(bool resetsCount = false)
    {
        Acknowledged = resetsCount ? 0 : Acknowledged;
        if (!_isRunning)
        {
            (_isRunning, Streak, LastWrite) = (true, 0, null);
            _loop = Task.Run(RunAsync);
        }
    }

    public Task StopAsync()
    {
        _isRunning = false;
        return _loop;
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        client.Dispose();
    }

    private async Task RunAsync()
    {
        while (_isRunning)
        {
            if (await WriteAsync($"{prefix}:{_keys++}", "value") == true && deletes && ledger.TakeOldest() is { } oldest
                && await WriteAsync(oldest.Key, value: null) == false)
            {
                // DEL was rejected or found no key. Keep expecting the key, so that the audit reports it if it was lost.
                ledger.Add(oldest);
            }

            await Wait.ForAsync(Interval);
        }
    }

    private async Task<bool?> WriteAsync(string key, string? value)
    {
        var (isApplied, node) = await client.WriteAsync(key, value);
        Streak = node is null ? 0 : Streak + 1;
        if (isApplied == true)
        {
            var write = new Write(key, value is not null, node, Wait.Now);
            ledger.Add(write);
            LongestPause = write.Time - LastWrite?.Time is { } pause && pause > LongestPause ? pause : LongestPause;
            LastWrite = write;
            Acknowledged++;
        }

        return isApplied;
    }
}
