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

    public string? AppendProblem { get; set; }

    public string? FlushProblem { get; set; }

    /// <summary>Gets the event that <see cref="Flush"/> waits on. Reset it to simulate a slow fsync.</summary>
    public ManualResetEventSlim MayFlush { get; } = new(initialState: true);

    /// <summary>Gets or sets a callback that runs during each append.</summary>
    public Action Appending { get; set; } = () => { };

    public bool IsDisposed { get; private set; }

    public string Text => System.Text.Encoding.ASCII.GetString(_bytes.ToArray()).Replace("\r\n", "|", StringComparison.Ordinal);

    public void Append(ReadOnlySpan<byte> bytes)
    {
        Appends++;
        Appending();
        if (AppendProblem is not null)
        {
            throw new IOException(AppendProblem);
        }

        _bytes.Write(bytes);
    }

    public void Flush()
    {
        var length = Length;
        MayFlush.Wait();
        Flushes++;
        if (FlushProblem is not null)
        {
            throw new IOException(FlushProblem);
        }

        FlushedLength = length;
    }

    public void Dispose() => IsDisposed = true;
}
