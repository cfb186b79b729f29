using RaftNode.Store.Streams;
using RedisLib.Resp;

namespace RaftNode.Commands.Streams;

/// <summary>Exposes the request arguments that start at a given index as the field-value pairs of a stream entry.</summary>
internal readonly struct RequestFields(RespRequest request, int first) : IFieldSource
{
    public int FieldCount => (request.Count - first) / 2;

    public ReadOnlySpan<byte> this[int index] => request[first + index];
}
