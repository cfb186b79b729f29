using RedisLib.Resp;

namespace RaftNode.Commands;

/// <summary>
/// Builds a nested reply declaratively from plain values. This type allocates, so use it only for infrequently called commands.
/// </summary>
internal readonly record struct NestedReply(RespValue Value)
{
    public static implicit operator NestedReply(long number) => new(RespValue.Integer(number));

    public static implicit operator NestedReply(string? text) => new(text is null ? RespValue.Null : RespValue.BulkString(text));

    public static implicit operator NestedReply(byte[] bytes) => new(RespValue.BulkString(bytes));

    public static implicit operator RespValue(NestedReply reply) => reply.Value;

    public static NestedReply List(params IEnumerable<NestedReply> items) => Aggregate(RespType.Array, items);

    public static NestedReply Push(params IEnumerable<NestedReply> items) => Aggregate(RespType.Push, items);

    public static NestedReply Map(params IEnumerable<(string Name, NestedReply Value)> fields) =>
        Aggregate(RespType.Map, fields.SelectMany(field => new NestedReply[] { field.Name, field.Value }));

    private static NestedReply Aggregate(RespType type, IEnumerable<NestedReply> items) =>
        new(RespValue.Aggregate(type, [.. items.Select(item => item.Value)]));
}
