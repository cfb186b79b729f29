using System.Threading.Tasks.Sources;

namespace RaftNode.Network.Tls.Engines.Portable;

/// <summary>
/// Adapts the input and output byte queues to a stream. Writes complete synchronously, and a pending read completes inside
/// <see cref="Resume"/>.
/// </summary>
internal sealed class QueueStream(ByteQueue input, ByteQueue output) : Stream, IValueTaskSource<int>
{
    private ManualResetValueTaskSourceCore<int> _read;
    private Memory<byte>? _target;

    public override bool CanRead => true;

    public override bool CanWrite => true;

    public override bool CanSeek => false;

    public override long Length => throw new NotSupportedException();

    public override long Position { get => throw new NotSupportedException(); set => throw new NotSupportedException(); }

    /// <summary>Completes the pending read if input is available.</summary>
    public void Resume()
    {
        if (input.Length > 0 && _target is { } target)
        {
            _target = null;
            _read.SetResult(input.MoveTo(target.Span));
        }
    }

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (input.Length > 0)
        {
            return new(input.MoveTo(buffer.Span));
        }

        _read.Reset();
        _target = buffer;
        return new(this, _read.Version);
    }

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        output.Add(buffer.Span);
        return default;
    }

    public override void Write(ReadOnlySpan<byte> buffer) => output.Add(buffer);

    public override void Write(byte[] buffer, int offset, int count) => output.Add(buffer.AsSpan(offset, count));

    public override Task FlushAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public override void Flush()
    {
    }

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    public int GetResult(short token) => _read.GetResult(token);

    public ValueTaskSourceStatus GetStatus(short token) => _read.GetStatus(token);

    public void OnCompleted(Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _read.OnCompleted(continuation, state, token, flags);
}
