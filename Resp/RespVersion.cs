namespace RedisLib.Resp;

/// <summary>Specifies the RESP protocol version. The numeric values match the argument of the <c>HELLO</c> command.</summary>
internal enum RespVersion
{
    /// <summary>RESP2, supported by Redis 1.2 and later.</summary>
    Resp2 = 2,

    /// <summary>RESP3, supported by Redis 6 and later and negotiated with <c>HELLO 3</c>.</summary>
    Resp3 = 3,
}
