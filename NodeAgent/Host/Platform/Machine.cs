using NodeAgent.Host.Common;

namespace NodeAgent.Host.Platform;

/// <summary>Reads facts about the machine and the container from the kernel.</summary>
internal static class Machine
{
    /// <summary>The value above which a limit means that there is none. Version 1 of cgroups reports that as almost 2^63.</summary>
    private const long Unlimited = 1L << 60;

    /// <summary>Gets the kernel's boot ID. If it's unavailable, the value is random, so that every start counts as a reboot.</summary>
    public static string BootId { get; } =
        SmallFile.TryRead("/proc/sys/kernel/random/boot_id") is { Length: > 0 } id ? id : Guid.NewGuid().ToString();

    public static long? ReadMemoryLimit()
    {
        var text = SmallFile.TryRead("/sys/fs/cgroup/memory.max") ?? SmallFile.TryRead("/sys/fs/cgroup/memory/memory.limit_in_bytes");
        return long.TryParse(text, out var limit) && limit < Unlimited ? limit : null;
    }
}
