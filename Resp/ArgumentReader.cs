namespace RedisLib.Resp;

/// <summary>Reads the arguments of a command that this library has encoded, one after the other. It checks nothing.</summary>
internal ref struct ArgumentReader(ReadOnlySpan<byte> encoded)
{
    private ReadOnlySpan<byte> _rest = encoded;

    /// <summary>Skips some arguments and returns the next one.</summary>
    public ReadOnlySpan<byte> Read(int skipped = 0)
    {
        while (true)
        {
            // $3\r\nkey\r\n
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
