namespace RedisLib.Resp;

/// <summary>
/// Reads the arguments of a RESP-encoded command sequentially. The input must have been encoded by this library, because it isn't
/// validated.
/// </summary>
internal ref struct ArgumentReader(ReadOnlySpan<byte> encoded)
{
    private ReadOnlySpan<byte> _rest = encoded;

    /// <summary>Skips the specified number of arguments and returns the next one.</summary>
    public ReadOnlySpan<byte> Read(int skipped = 0)
    {
        while (true)
        {
            // Each argument is a bulk string, such as $3\r\nkey\r\n.
            var (at, length) = (1, 0);
            while (_rest[at] != '\r')
            {
                length = (length * 10) + (_rest[at++] - '0');
            }

            var argument = _rest.Slice(at + RespHeader.LineEndLength, length);
            _rest = _rest[(at + length + (2 * RespHeader.LineEndLength))..];
            if (skipped-- == 0)
            {
                return argument;
            }
        }
    }
}
