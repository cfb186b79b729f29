using System.Globalization;
using RedisLib;
using RedisLib.Resp;

namespace RedisTopologies.Hosting.Control.Statistics;

/// <summary>Provides helper methods for parsing Redis replies that consist of name-value pairs.</summary>
internal static class ReplyFields
{
    /// <summary>Parses the <c>name:value</c> lines of an <c>INFO</c> reply into a dictionary.</summary>
    public static IReadOnlyDictionary<string, string> ParseInfo(RespValue reply) => reply.AsString()
        .Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
        .Select(line => line.Split(':', 2))
        .Where(parts => parts.Length == 2)
        .ToDictionary(parts => parts[0], parts => parts[1], StringComparer.Ordinal);

    /// <summary>Parses the value of an <c>INFO</c> field that is a list, such as <c>calls=2,usec=15</c>.</summary>
    public static IReadOnlyDictionary<string, string> ParseList(string value) => value.Split(',')
        .Select(item => item.Split('=', 2))
        .Where(parts => parts.Length == 2)
        .ToDictionary(parts => parts[0], parts => parts[1], StringComparer.Ordinal);

    /// <summary>Returns the value of a numeric field, or 0 if the field is missing.</summary>
    public static long GetNumber(this IReadOnlyDictionary<string, string> fields, string name) =>
        long.TryParse(fields.GetValueOrDefault(name), CultureInfo.InvariantCulture, out var number) ? number : 0;

    /// <summary>Returns one count for each database, from <c>INFO</c> fields such as <c>db0:keys=12,expires=0</c>.</summary>
    /// <remarks>In Redis 8, other fields also start with the name of a database, such as <c>db0_distrib_strings_sizes</c>.</remarks>
    public static IEnumerable<(string Database, long Count)> GetDatabaseCounts(
        this IReadOnlyDictionary<string, string> info, string name) =>
        info.Where(field => field.Key is ['d', 'b', ..] && field.Value.StartsWith("keys=", StringComparison.Ordinal))
            .Select(field => (field.Key[2..], ParseList(field.Value).GetNumber(name)));

    /// <summary>Converts a map reply into a dictionary. RESP2 sends maps as flat arrays.</summary>
    public static IReadOnlyDictionary<string, string> ParseMap(RespValue reply) =>
        reply.AsMap().ToDictionary(field => field.Key, field => field.Value.AsString(), StringComparer.Ordinal);

    /// <summary>Returns the name of the node whose address is stored in the given host and port fields.</summary>
    public static string GetNodeName(
        this IReadOnlyDictionary<string, string> fields, string host, string port, Func<RedisEndpoint, string> getName)
    {
        var address = $"{fields.GetValueOrDefault(host)}:{fields.GetValueOrDefault(port)}";
        return RedisEndpoint.TryParse(address, out var endpoint) ? getName(endpoint) : address;
    }
}
