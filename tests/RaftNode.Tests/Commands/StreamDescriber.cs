using System.Text;
using RedisLib.Resp;

namespace RaftNode.Tests.Commands;

/// <summary>
/// Describes the contents of a stream as text for comparison. It omits details that depend on the current time or on how the stream was
/// built.
/// </summary>
internal static class StreamDescriber
{
    private static readonly string[] InfoFields =
        ["length", "last-generated-id", "max-deleted-entry-id", "entries-added", "recorded-first-entry-id", "entries"];

    /// <summary>
    /// The XINFO fields for idempotent producers. Redis 7.0 doesn't report them, so they are omitted when they have their default values.
    /// </summary>
    private static readonly string[] ProducerFields = ["idmp-duration", "idmp-maxsize", "pids-tracked", "iids-tracked"];

    public static string Describe(DataSet.RequestSender send, byte[] key)
    {
        var stream = ToFields(send([.. Words("XINFO STREAM"), key, .. Words("FULL COUNT 0")]));
        var ids = stream["entries"].AsArray().Select(entry => entry.AsArray()[0].AsString()).ToHashSet(StringComparer.Ordinal);
        var groups = stream["groups"].AsArray().Select(group => Describe(ToFields(group), ids));
        var producers = string.Join(' ', ProducerFields.Where(stream.ContainsKey).Select(name => Text(stream[name])));
        return string.Join(' ', InfoFields.Select(name => Text(stream[name]))) + string.Concat(groups)
            + (producers == "100 100 0 0" ? "" : producers);
    }

    /// <summary>
    /// Describes a consumer group. Pending entries that were deleted from the stream are omitted, because the commands that rebuild a
    /// stream can't re-create them.
    /// </summary>
    private static string Describe(Dictionary<string, RespValue> group, HashSet<string> ids)
    {
        var pending = group["pending"].AsArray().Where(entry => ids.Contains(entry.AsArray()[0].AsString())).Select(Text);
        var consumers = group["consumers"].AsArray().Select(consumer => Text(ToFields(consumer)["name"]));
        return $" group {Text(group["name"])} {Text(group["last-delivered-id"])} "
            + $"[{string.Join(' ', pending)}] {string.Join(' ', consumers)}";
    }

    private static IEnumerable<byte[]> Words(string text) => text.Split(' ').Select(Encoding.UTF8.GetBytes);

    private static Dictionary<string, RespValue> ToFields(RespValue map) =>
        map.AsArray().Chunk(2).ToDictionary(pair => pair[0].AsString(), pair => pair[1], StringComparer.Ordinal);

    private static string Text(RespValue value) => value.IsAggregate
        ? string.Join(' ', value.AsArray().Select(Text))
        : value.Type == RespType.BulkString ? Convert.ToHexString(value.AsBytes()) : value.ToString()!;
}
