using System.Buffers;
using RaftNode.Network;
using RedisLib.Resp;

namespace RedisTopologies.Testing.Exploring.Server;

/// <summary>Represents the server's side of a connection in memory.</summary>
internal sealed class MemorySocket : INetworkSocket
{
    private readonly RespWriter _input = new();
    private readonly ArrayBufferWriter<byte> _output = new();
    private int _read;

    public int Descriptor => throw new NotSupportedException("A connection in memory has no descriptor.");

    public string RemoteAddress => "127.0.0.1:0";

    public string LocalAddress => RemoteAddress;

    public bool IsUnix => false;

    public bool IsLoopback => true;

    /// <summary>Gets a value indicating whether either side has closed the connection.</summary>
    public bool IsClosed { get; private set; }

    public bool HasInput => IsClosed || _input.WrittenCount > 0;

    public bool HasOutput => _output.WrittenCount > 0;

    /// <summary>Adds a request for the server to read.</summary>
    public void Write(IReadOnlyList<byte[]> request)
    {
        _input.WriteArrayHeader(request.Count);
        foreach (var argument in request)
        {
            _input.WriteBulkString(argument);
        }
    }

    /// <summary>Returns the bytes that the server has sent since the previous call.</summary>
    public byte[] TakeOutput()
    {
        var output = _output.WrittenSpan.ToArray();
        _output.ResetWrittenCount();
        return output;
    }

    public int Receive(Span<byte> target)
    {
        var count = Math.Min(target.Length, _input.WrittenCount - _read);
        _input.Written.Span.Slice(_read, count).CopyTo(target);
        if ((_read += count) == _input.WrittenCount)
        {
            _read = 0;
            _input.Clear();
        }

        return count > 0 || IsClosed ? count : -1;
    }

    public int Send(ReadOnlySpan<byte> bytes)
    {
        _output.Write(bytes);
        return IsClosed ? -1 : bytes.Length;
    }

    public ConnectError? GetConnectError() => null;

    public void KeepAlive(int seconds)
    {
    }

    public void LimitUnsent(int bytes)
    {
    }

    public void Dispose() => IsClosed = true;
}
