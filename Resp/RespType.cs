namespace RedisLib.Resp;

/// <summary>Specifies the data types of RESP2 and RESP3. See https://redis.io/docs/latest/develop/reference/protocol-spec/.</summary>
public enum RespType : byte
{
    /// <summary>A null value, encoded as <c>_</c> in RESP3 and as <c>$-1</c> or <c>*-1</c> in RESP2.</summary>
    Null,

    /// <summary>A simple string, such as <c>+OK</c>.</summary>
    SimpleString,

    /// <summary>A simple error, such as <c>-ERR unknown command</c>.</summary>
    Error,

    /// <summary>A signed 64-bit integer, such as <c>:42</c>.</summary>
    Integer,

    /// <summary>A bulk string (<c>$</c>), including a RESP3 streamed string.</summary>
    BulkString,

    /// <summary>An array of values (<c>*</c>).</summary>
    Array,

    /// <summary>A RESP3 Boolean, either <c>#t</c> or <c>#f</c>.</summary>
    Boolean,

    /// <summary>A RESP3 double, such as <c>,3.25</c>.</summary>
    Double,

    /// <summary>A RESP3 big number, such as <c>(123456789012345678901234567890</c>.</summary>
    BigNumber,

    /// <summary>A RESP3 bulk error (<c>!</c>), which is a length-prefixed error message.</summary>
    BulkError,

    /// <summary>A RESP3 verbatim string (<c>=</c>), which starts with a format prefix such as <c>txt:</c>.</summary>
    VerbatimString,

    /// <summary>A RESP3 map (<c>%</c>), stored as a flat list of alternating keys and values.</summary>
    Map,

    /// <summary>A RESP3 set (<c>~</c>).</summary>
    Set,

    /// <summary>A RESP3 push message (<c>&gt;</c>), which the server sends out of band rather than in reply to a command.</summary>
    Push,
}
