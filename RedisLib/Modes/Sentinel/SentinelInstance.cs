using System.Globalization;
using RedisLib.Administration;
using RedisLib.Resp;

namespace RedisLib.Modes.Sentinel;

/// <summary>
/// A master, replica or sentinel as a sentinel describes it (https://redis.io/docs/latest/operate/oss_and_stack/management/sentinel/).
/// </summary>
/// <param name="Endpoint">The instance's address.</param>
/// <param name="Flags">
/// Such as <c>master</c>, <c>slave</c>, <c>s_down</c>, <c>o_down</c>, <c>failover_in_progress</c>, <c>disconnected</c>.
/// </param>
/// <param name="Fields">All fields by name.</param>
internal sealed record SentinelInstance(RedisEndpoint Endpoint, IReadOnlyList<string> Flags, IReadOnlyDictionary<string, string> Fields)
{
    /// <summary>Whether the sentinel takes it for down or has no connection to it.</summary>
    public bool IsDown => Flags.Any(flag => flag is "s_down" or "o_down" or "disconnected");

    /// <summary>A master's configuration epoch: the answer with the highest is the newest.</summary>
    public long ConfigEpoch => Number("config-epoch");

    /// <summary>The number of sentinels that must agree.</summary>
    public long Quorum => Number("quorum");

    /// <summary>A number among the fields; 0 when it is not there.</summary>
    public long Number(string field) => Fields.Number(field);

    /// <summary>Reads one instance: field names and values in turn, or a map.</summary>
    public static SentinelInstance Parse(RespValue reply)
    {
        var fields = reply.AsMap().ToDictionary(field => field.Key, field => field.Value.AsString(), StringComparer.Ordinal);
        var port = int.Parse(fields["port"], CultureInfo.InvariantCulture);
        return new SentinelInstance(RedisEndpoint.Announced(fields["ip"], port), fields["flags"].Split(','), fields);
    }

    public static IReadOnlyList<SentinelInstance> ParseList(RespValue reply) => [.. reply.AsArray().Select(Parse)];
}
