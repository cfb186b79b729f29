using RaftNode.Store.Streams;
using RedisLib.Resp;

namespace RaftNode.Commands.Streams;

/// <summary>The fields and values of a request, from one of its strings on.</summary>
internal readonly struct RequestFields(RespRequest request, int first) : IFieldSource
{
    public int FieldCount => (request.Count - first) / 2;

    public ReadOnlySpan<byte> this[int index] => request[first + index];
}
