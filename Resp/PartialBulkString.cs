using System.Diagnostics.CodeAnalysis;

namespace RedisLib.Resp;

/// <summary>Accumulates the bytes of a partially read bulk string.</summary>
internal sealed class PartialBulkString
{
    /// <summary>
    /// The maximum initial buffer size, in bytes. The buffer doubles as data arrives, so that a large length in the header can't cause a
    /// 512 MB allocation by itself.
    /// </summary>
    private const int InitialBufferSize = 64 * 1024;

    private byte[] _content = [];
    private int _length;
    private int _filled;
    private int _lineEndFilled;

    public bool IsOpen { get; private set; }

    public RespType Type { get; private set; }

    /// <summary>Starts reading a bulk string of the specified length.</summary>
    public void Open(RespType type, int length)
    {
        Type = type;
        _length = length;
        _filled = 0;
        _lineEndFilled = 0;
        _content = length == 0 ? [] : GC.AllocateUninitializedArray<byte>(Math.Min(length, InitialBufferSize));
        IsOpen = true;
    }

    /// <summary>Consumes the available bytes of the string and its trailing CRLF.</summary>
    /// <returns>
    /// <see langword="true"/> if the string is complete. Otherwise, <paramref name="isTerminatorValid"/> is <see langword="false"/> if the
    /// terminator is invalid.
    /// </returns>
    public bool TryFill(ref ReadOnlySpan<byte> unread, [NotNullWhen(true)] out byte[]? content, out bool isTerminatorValid)
    {
        while (_filled < _length && !unread.IsEmpty)
        {
            if (_filled == _content.Length)
            {
                Array.Resize(ref _content, (int)Math.Min(_length, 2L * _content.Length));
            }

            var count = Math.Min(unread.Length, _content.Length - _filled);
            unread[..count].CopyTo(_content.AsSpan(_filled));
            _filled += count;
            unread = unread[count..];
        }

        isTerminatorValid = true;
        while (_filled == _length && _lineEndFilled < RespHeader.LineEndLength && !unread.IsEmpty)
        {
            isTerminatorValid = unread[0] == "\r\n"u8[_lineEndFilled++];
            unread = unread[1..];
            if (!isTerminatorValid)
            {
                break;
            }
        }

        var isComplete = isTerminatorValid && _lineEndFilled == RespHeader.LineEndLength;
        content = isComplete ? _content : null;
        if (isComplete)
        {
            _content = [];
            IsOpen = false;
        }

        return isComplete;
    }
}
