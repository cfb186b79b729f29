using System.Runtime.Versioning;

namespace RaftNode;

/// <summary>Selects between Linux-specific system calls and portable .NET APIs.</summary>
internal static class Platform
{
    /// <summary>
    /// The name of an environment variable that, when set to 1, selects the portable APIs on Linux so that they can be tested there.
    /// </summary>
    public const string PortableVariable = "REDIS_TOPOLOGIES_PORTABLE";

    [SupportedOSPlatformGuard("linux")]
    public static bool UsesLinuxCalls { get; } = OperatingSystem.IsLinux() && Environment.GetEnvironmentVariable(PortableVariable) != "1";
}
