using System.Diagnostics.CodeAnalysis;
using RedisLib.Modes;

namespace RedisLib;

/// <summary>
/// The names of the modes in settings and addresses: <c>master-replica</c>, <c>sentinel</c>, <c>cluster</c>, <c>raft</c>.
/// </summary>
public static class ModeNames
{
    /// <summary>All names, in the order of the modes, for messages such as "write one of ...".</summary>
    public static IReadOnlyList<string> All { get; } = [.. TopologyModes.All.Select(mode => mode.Name)];

    /// <summary>The name of a mode, such as <c>master-replica</c>.</summary>
    public static string Of(RedisMode mode) => TopologyModes.Find(mode)?.Name
        ?? throw new ArgumentOutOfRangeException(nameof(mode), mode, "There is no such mode.");

    /// <summary>Reads a name, whatever its case: <c>master-replica</c> or, as the mode itself is spelt, <c>MasterReplica</c>.</summary>
    public static bool TryParse([NotNullWhen(true)] string? text, out RedisMode mode)
    {
        var named = TopologyModes.All.FirstOrDefault(candidate =>
            string.Equals(text, candidate.Name, StringComparison.OrdinalIgnoreCase)
            || string.Equals(text, candidate.Mode.ToString(), StringComparison.OrdinalIgnoreCase));
        mode = named?.Mode ?? default;
        return named is not null;
    }
}
