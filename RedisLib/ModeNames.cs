using System.Diagnostics.CodeAnalysis;
using RedisLib.Modes;

namespace RedisLib;

/// <summary>
/// Provides the mode names used in configuration and URLs: <c>master-replica</c>, <c>sentinel</c>, <c>cluster</c>, and <c>raft</c>.
/// </summary>
public static class ModeNames
{
    /// <summary>Gets all mode names, in the order of the <see cref="RedisMode"/> values.</summary>
    public static IReadOnlyList<string> All { get; } = [.. TopologyModes.All.Select(mode => mode.Name)];

    /// <summary>Returns the name of a mode, such as <c>master-replica</c>.</summary>
    public static string Of(RedisMode mode) => TopologyModes.Find(mode)?.Name
        ?? throw new ArgumentOutOfRangeException(nameof(mode), mode, "The value is not a valid Redis mode.");

    /// <summary>
    /// Tries to parse a mode name such as <c>master-replica</c>, or an enum name such as <c>MasterReplica</c>, ignoring case.
    /// </summary>
    public static bool TryParse([NotNullWhen(true)] string? text, out RedisMode mode)
    {
        var named = TopologyModes.All.FirstOrDefault(candidate =>
            string.Equals(text, candidate.Name, StringComparison.OrdinalIgnoreCase)
            || string.Equals(text, candidate.Mode.ToString(), StringComparison.OrdinalIgnoreCase));
        mode = named?.Mode ?? default;
        return named is not null;
    }
}
