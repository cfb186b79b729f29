using RedisLib;

namespace ApiService.Cluster;

/// <summary>The result of filling the cluster with test data, including how the keys were distributed across the primaries.</summary>
/// <param name="Count">The total number of keys written.</param>
/// <param name="Masters">The results for each primary, ordered by lowest hash slot.</param>
/// <param name="ElapsedMilliseconds">The duration of the operation, in milliseconds.</param>
/// <param name="Client">The client library used, <c>RedisLib</c> or <c>StackExchange</c>.</param>
internal sealed record FillAnswer(int Count, IReadOnlyList<MasterFillAnswer> Masters, double ElapsedMilliseconds, string Client)
{
    public static FillAnswer From(FillResult fill, TimeSpan elapsed, string client) => new(
        fill.Count,
        [.. fill.Masters.Select(share =>
            new MasterFillAnswer(share.Master, [.. share.Slots.Select(range => range.ToString())], share.Count))],
        elapsed.TotalMilliseconds,
        client);
}

/// <summary>The number of test keys written to one primary.</summary>
/// <param name="Master">The address of the primary.</param>
/// <param name="Slots">The hash slot ranges that the primary serves, such as <c>0-5460</c>.</param>
/// <param name="Count">The number of writes that the primary acknowledged.</param>
internal sealed record MasterFillAnswer(RedisEndpoint Master, IReadOnlyList<string> Slots, int Count);
