using System.Security.Cryptography;

namespace RaftNode.Server.Core;

/// <summary>Identifies one run of the server.</summary>
/// <param name="RunId">A unique ID of 40 hexadecimal digits.</param>
/// <param name="StartedAt">The start time, as a Unix time in milliseconds.</param>
/// <param name="ConfigurationPath">The path of the redis.conf file that the server was started with, or null.</param>
internal sealed record ServerIdentity(string RunId, long StartedAt, string? ConfigurationPath)
{
    public const int RunIdLength = 40;

    public static ServerIdentity Create(TimeProvider time, string? configurationPath) =>
        new(NewId(), time.GetUtcNow().ToUnixTimeMilliseconds(), configurationPath);

    private static string NewId() => Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(RunIdLength / 2));
}
