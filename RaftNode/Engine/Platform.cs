using System.Runtime.Versioning;

namespace RaftNode;

/// <summary>Chooses between Linux's own calls and the portable ones.</summary>
internal static class Platform
{
    /// <summary>The environment variable whose value 1 selects the portable calls on Linux too, so that they can be tested there.</summary>
    public const string PortableVariable = "REDIS_TOPOLOGIES_PORTABLE";

    [SupportedOSPlatformGuard("linux")]
    public static bool UsesLinuxCalls { get; } = OperatingSystem.IsLinux() && Environment.GetEnvironmentVariable(PortableVariable) != "1";
}
