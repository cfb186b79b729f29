using System.Globalization;
using RedisLib.Administration;
using RedisLib.Resp;

namespace RedisLib.Modes.Sentinel;

/// <summary>
/// Describes a master, replica, or sentinel as reported by a sentinel
/// (https://redis.io/docs/latest/operate/oss_and_stack/management/sentinel/).
/// </summary>
/// <param name="Endpoint">The instance's endpoint.</param>
/// <param name="Flags">
/// The instance's flags, such as <c>master</c>, <c>slave</c>, <c>s_down</c>, <c>o_down</c>, <c>failover_in_progress</c>, or
/// <c>disconnected</c>.
/// </param>
/// <param name="Fields">All reported fields, keyed by name.</param>
internal sealed record SentinelInstance(RedisEndpoint Endpoint, IReadOnlyList<string> Flags, IReadOnlyDictionary<string, string> Fields)
{
    /// <summary>The quorum of a muted sentinel. It's unreachable, so the sentinel leaves automatic failovers to the others.</summary>
    public const int MutedQuorum = 1000;

    /// <summary>The down-after-milliseconds value that an interrupted promotion by version 0.7 can leave in a sentinel's file.</summary>
    public const int HeldMilliseconds = int.MaxValue;

    /// <summary>Gets a value indicating whether the sentinel that reported this master can't change the roles of servers.</summary>
    public bool IsMuted => Quorum == MutedQuorum;

    /// <summary>Gets a value indicating whether the sentinel that reported this master never considers it down.</summary>
    public bool IsHeld => Number("down-after-milliseconds") == HeldMilliseconds;

    /// <summary>Gets a value indicating whether the instance has been unresponsive for longer than down-after-milliseconds.</summary>
    public bool HasFailed => Flags.Any(flag => flag is "s_down" or "o_down");

    /// <summary>Gets a value indicating whether the sentinel considers the instance failed or is disconnected from it.</summary>
    public bool IsDown => HasFailed || Flags.Contains("disconnected");

    /// <summary>Gets the master's configuration epoch. A higher epoch indicates a newer configuration.</summary>
    public long ConfigEpoch => Number("config-epoch");

    /// <summary>Gets the number of sentinels that must agree that the master is down.</summary>
    public long Quorum => Number("quorum");

    /// <summary>Returns the value of a numeric field, or 0 if the field is missing.</summary>
    public long Number(string field) => Fields.GetNumber(field);

    /// <summary>Parses an instance from a RESP3 map or a RESP2 array of alternating field names and values.</summary>
    public static SentinelInstance Parse(RespValue reply)
    {
        var fields = reply.AsMap().ToDictionary(field => field.Key, field => field.Value.AsString(), StringComparer.Ordinal);
        var port = int.Parse(fields["port"], CultureInfo.InvariantCulture);
        return new SentinelInstance(RedisEndpoint.FromAnnounced(fields["ip"], port), fields["flags"].Split(','), fields);
    }

    public static IReadOnlyList<SentinelInstance> ParseList(RespValue reply) => [.. reply.AsArray().Select(Parse)];
}
