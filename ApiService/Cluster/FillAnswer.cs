using RedisLib;

namespace ApiService.Cluster;

/// <summary>The spread of a fill over the masters.</summary>
/// <param name="Count">Keys acknowledged in all.</param>
/// <param name="Masters">The share of each master, by its lowest slot.</param>
/// <param name="ElapsedMilliseconds">The time that the fill took.</param>
/// <param name="Client">The client library that wrote them, <c>RedisLib</c> or <c>StackExchange</c>.</param>
internal sealed record FillAnswer(int Count, IReadOnlyList<MasterFillAnswer> Masters, double ElapsedMilliseconds, string Client)
{
    public static FillAnswer From(FillResult fill, TimeSpan elapsed, string client) => new(
        fill.Count,
        [.. fill.Masters.Select(share =>
            new MasterFillAnswer(share.Master, [.. share.Slots.Select(range => range.ToString())], share.Count))],
        elapsed.TotalMilliseconds,
        client);
}

/// <summary>One master's share of a fill.</summary>
/// <param name="Master">The master.</param>
/// <param name="Slots">The slots that it serves, such as <c>0-5460</c>.</param>
/// <param name="Count">The number of keys that the master acknowledged.</param>
internal sealed record MasterFillAnswer(RedisEndpoint Master, IReadOnlyList<string> Slots, int Count);
