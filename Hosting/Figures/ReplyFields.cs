using RedisLib;
using RedisLib.Resp;

namespace RedisTopologies.Hosting.Figures;

/// <summary>Replies that are fields with values, by the names of the fields.</summary>
internal static class ReplyFields
{
    /// <summary>The lines <c>name:value</c> of an INFO reply.</summary>
    public static IReadOnlyDictionary<string, string> OfInfo(RespValue reply) => reply.AsString()
        .Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
        .Select(line => line.Split(':', 2))
        .Where(parts => parts.Length == 2)
        .ToDictionary(parts => parts[0], parts => parts[1], StringComparer.Ordinal);

    /// <summary>The pairs of a map, which RESP2 sends as a flat array.</summary>
    public static IReadOnlyDictionary<string, string> OfMap(RespValue reply) =>
        reply.AsMap().ToDictionary(field => field.Key, field => field.Value.AsString(), StringComparer.Ordinal);

    /// <summary>The name of the node whose host and port two fields hold.</summary>
    public static string NodeAt(
        this IReadOnlyDictionary<string, string> fields, string host, string port, Func<RedisEndpoint, string> nameOf)
    {
        var address = $"{fields.GetValueOrDefault(host)}:{fields.GetValueOrDefault(port)}";
        return RedisEndpoint.TryParse(address, out var endpoint) ? nameOf(endpoint) : address;
    }
}
