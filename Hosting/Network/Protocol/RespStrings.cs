using System.Buffers.Text;

namespace RedisTopologies.Hosting.Network.Protocol;

/// <summary>Reads the strings at the start of a RESP array or push, which may be truncated.</summary>
internal ref struct RespStrings
{
    private ReadOnlySpan<byte> _rest;

    public RespStrings(ReadOnlySpan<byte> value)
    {
        _rest = value;
        Remaining = value is [(byte)'*' or (byte)'>', ..] ? ReadLength() : 0;
    }

    /// <summary>Gets the number of elements that haven't been read.</summary>
    public int Remaining { get; private set; }

    /// <summary>Gets a value indicating whether the data ended in the middle of an element.</summary>
    public bool IsTruncated { get; private set; }

    /// <summary>Returns the next element, or an empty span if there is none or it isn't a bulk string.</summary>
    public ReadOnlySpan<byte> Next()
    {
        if (Remaining <= 0 || _rest is not [(byte)'$', ..])
        {
            Remaining = 0;
            return [];
        }

        Remaining--;
        var length = ReadLength();
        var element = _rest[..Math.Clamp(length, 0, _rest.Length)];
        IsTruncated |= element.Length < length;
        _rest = length < 0 ? _rest : _rest[Math.Min(element.Length + 2, _rest.Length)..];
        return element;
    }

    /// <summary>Skips a number of elements, and returns the one after them.</summary>
    public ReadOnlySpan<byte> After(int count)
    {
        for (; count > 0; count--)
        {
            Next();
        }

        return Next();
    }

    private int ReadLength()
    {
        var isValid = Utf8Parser.TryParse(_rest[1..], out int length, out var digits) && _rest[(digits + 1)..].StartsWith("\r\n"u8);
        _rest = isValid ? _rest[(digits + 3)..] : [];
        return isValid ? length : 0;
    }
}
