using RedisLib.Resp;

namespace RaftNode.Commands;

/// <summary>Builds a nested reply from plain values, so that the code shows its shape. It allocates, so it is for rare commands.</summary>
internal static class NestedReply
{
    public static RespValue List(params object?[] items) => RespValue.Aggregate(RespType.Array, [.. items.Select(Of)]);

    public static RespValue Push(params object?[] items) => RespValue.Aggregate(RespType.Push, [.. items.Select(Of)]);

    public static RespValue Map(params (string Name, object Value)[] fields) =>
        RespValue.Aggregate(RespType.Map, [.. fields.SelectMany(field => new[] { Of(field.Name), Of(field.Value) })]);

    /// <summary>Converts null, a whole number, a text, bytes or a sequence of replies.</summary>
    public static RespValue Of(object? value) => value switch
    {
        null => RespValue.Null,
        int number => RespValue.Integer(number),
        long number => RespValue.Integer(number),
        string text => RespValue.BulkString(text),
        byte[] bytes => RespValue.BulkString(bytes),
        RespValue reply => reply,
        IEnumerable<RespValue> replies => RespValue.Aggregate(RespType.Array, [.. replies]),
        _ => throw new ArgumentException($"A {value.GetType().Name} has no form in a reply", nameof(value)),
    };
}
