using RaftNode.Persistence.Files;

namespace RaftNode.Tests.Persistence.Aof;

/// <summary>An in-memory file that can simulate a failing or slow disk.</summary>
internal sealed class MemoryFile : IAppendFile
{
    private readonly MemoryStream _bytes = new();

    public long Length => _bytes.Length;

    /// <summary>Gets the number of bytes that have been fsynced and would survive a power loss.</summary>
    public long FlushedLength { get; private set; }

    public int Flushes { get; private set; }

    public int Appends { get; private set; }

    public string? AppendError { get; set; }

    public string? FlushError { get; set; }

    /// <summary>Gets the event that <see cref="Flush"/> waits on. Reset it to simulate a slow fsync.</summary>
    public ManualResetEventSlim MayFlush { get; } = new(initialState: true);

    /// <summary>Gets or sets a callback that runs during each append.</summary>
    public Action OnAppend { get; set; } = () => { };

    public bool IsDisposed { get; private set; }

    public string Text => System.Text.Encoding.ASCII.GetString(_bytes.ToArray()).Replace("\r\n", "|", StringComparison.Ordinal);

    public void Append(ReadOnlySpan<byte> bytes)
    {
        Appends++;
        OnAppend();
        if (AppendError is not null)
        {
            throw new IOException(AppendError);
        }

        _bytes.Write(bytes);
    }

    public void Flush()
    {
        var length = Length;
        MayFlush.Wait();
        Flushes++;
        if (FlushError is not null)
        {
            throw new IOException(FlushError);
        }

        FlushedLength = length;
    }

    public void Dispose() => IsDisposed = true;
}
