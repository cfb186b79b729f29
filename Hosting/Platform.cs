namespace RedisTopologies.Hosting;

/// <summary>The traits of the operating system that the package makes use of.</summary>
internal static class Platform
{
    /// <summary>The variable has Linux do without these traits, so that the portable code can be tested. RaftNode reads it too.</summary>
    private static readonly bool IsPortable = Environment.GetEnvironmentVariable("REDIS_TOPOLOGIES_PORTABLE") == "1";

    public static bool HasShell => !OperatingSystem.IsWindows() && !IsPortable;

    /// <summary>Whether containers can run on this kernel. Elsewhere they and their bridge are inside a virtual machine.</summary>
    public static bool HasNativeContainers => OperatingSystem.IsLinux() && !IsPortable;
}
