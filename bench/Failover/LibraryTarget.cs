using System.Text;
using RedisLib;

namespace Failover;

/// <summary>Sends the benchmark load directly through RedisLib.</summary>
internal sealed class LibraryTarget(IRedisConnection connection) : ITarget
{
    public async ValueTask<string> WriteAsync(string key, string value) =>
        (await connection.WriteAsync(key, Encoding.UTF8.GetBytes(value))).ServedBy.ToString();

    public async ValueTask<string?> ReadAsync(string key) => (await connection.ReadAsync(key)).Text;
}
