namespace Simulation.Models;

/// <summary>The sequential model of the list commands.</summary>
internal static class ListModel
{
    /// <summary>Executes a list command against a value encoded in the <see cref="CommandModel"/> format.</summary>
    public static (string? After, string Reply) Execute(string[] command, string? before) => command switch
    {
        ["LRANGE", ..] => (before, $"[{string.Join(' ', GetItems(before).Select(item => $"${item}"))}]"),
        ["RPUSH", _, var value] => (before is null ? $"[{value}" : $"{before},{value}", $":{GetItems(before).Length + 1}"),
        ["LPOP", _] => (Rest(before), GetItems(before) is [var first, ..] ? $"${first}" : "_"),
        ["BLPOP", var key, _] => (Rest(before), GetItems(before) is [var first, ..] ? $"[${key} ${first}]" : "_"),
        _ => throw new ArgumentException($"{command[0]} has no model.", nameof(command)),
    };

    private static string[] GetItems(string? value) => value is null ? [] : value[1..].Split(',');

    private static string? Rest(string? value) => GetItems(value) is [_, .. { Length: > 0 } rest] ? $"[{string.Join(',', rest)}" : null;
}
