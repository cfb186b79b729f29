using RedisLib;
using RedisLib.Resp;

namespace Conformance.Tests;

/// <summary>Verifies that <c>INFO</c> has the same field names as Redis, because monitoring tools depend on them.</summary>
public sealed class InfoTests(ServersUnderTest servers) : IClassFixture<ServersUnderTest>
{
    /// <summary>The <c>INFO</c> fields that describe redis-server internals and don't apply to RaftNode.</summary>
    private static readonly string[] RedisOnlyFields =
    [
        "allocator_active", "allocator_allocated", "allocator_frag_bytes", "allocator_frag_ratio", "allocator_resident",
        "allocator_rss_bytes", "allocator_rss_ratio",
        "atomicvar_api", "dump_payload_sanitizations", "gcc_version", "monotonic_clock", "redis_build_id", "reply_buffer_expands",
        "reply_buffer_shrinks",
        "rss_overhead_bytes", "rss_overhead_ratio", "used_cpu_sys_main_thread", "used_cpu_user_main_thread",
    ];

    [Fact]
    public async Task INFO_has_every_Redis_field_except_implementation_details()
    {
        var ours = await NamesAsync(servers.RaftNode);

        var missing = (await NamesAsync(servers.Redis)).Except(ours, StringComparer.Ordinal).Order(StringComparer.Ordinal);

        Assert.Equal(RedisOnlyFields, missing);
    }

    private static async Task<string[]> NamesAsync(RedisEndpoint endpoint)
    {
        await using var connection = await RawConnection.OpenAsync(endpoint, RespVersion.Resp2);
        var text = System.Text.Encoding.UTF8.GetString(await connection.ExecuteAsync("INFO\r\n"u8.ToArray()));
        return [.. text.Split("\r\n").Where(line => line.Contains(':', StringComparison.Ordinal)).Select(line => line.Split(':')[0])];
    }
}
