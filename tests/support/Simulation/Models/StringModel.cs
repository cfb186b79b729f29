using System.Globalization;
using Simulation.Clients;

namespace Simulation.Models;

/// <summary>
/// The sequential model of the string commands and <c>DEL</c>. A Redis function that returns a constant is also modeled as a string.
/// </summary>
internal static class StringModel
{
    /// <summary>Executes a string command against a value encoded in the <see cref="CommandModel"/> format.</summary>
    public static (string? After, string Reply) Execute(string[] command, string? before) => command switch
    {
        ["GET", _] => (before, before ?? "_"),
        ["SET", _, var value] => ($"${value}", "+OK"),
        ["SET", _, var value, "NX", ..] => before is null ? ($"${value}", "+OK") : (before, "_"),
        ["APPEND", _, var value] => ($"{before ?? "$"}{value}", $":{(before?.Length ?? 1) - 1 + value.Length}"),
        ["INCR", _] => Increment(before),
        ["DEL", _] => (null, before is null ? ":0" : ":1"),
        ["GETDEL", _] => (null, before ?? "_"),

        ["FUNCTION", var name, var text] => ($"${text}", $"${name}"),
        ["FCALL_RO", _, "0"] => (before, before ?? $"${LuaWrappers.FirstVersion}"),
        _ => throw new ArgumentException($"{command[0]} has no model.", nameof(command)),
    };

    private static (string After, string Reply) Increment(string? before)
    {
        var value = (before is null ? 0 : long.Parse(before.AsSpan(1), CultureInfo.InvariantCulture)) + 1;
        return ($"${value}", $":{value}");
    }
}
