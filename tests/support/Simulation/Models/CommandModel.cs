namespace Simulation.Models;

/// <summary>The sequential model of Redis commands that the linearizability checker compares the Raft group against.</summary>
/// <remarks>
/// The state is a string so that it is easy to compare and memoize. It has one <c>key=value</c> line per existing key, sorted by key. A
/// value is <c>$text</c> for a string, <c>[item,item</c> for a list, or an encoded stream.
/// </remarks>
internal static class CommandModel
{
    /// <summary>Executes a transaction or a single command against the model.</summary>
    /// <returns>The new state and the reply.</returns>
    public static (string State, string Reply) Execute(string state, string[][] commands, bool isTransaction)
    {
        var replies = new List<string>();
        foreach (var command in commands)
        {
            (state, var reply) = Execute(state, command);
            replies.Add(reply);
        }

        return (state, isTransaction ? $"[{string.Join(' ', replies)}]" : replies[0]);
    }

    /// <summary>Returns the value of a key, or <see langword="null"/> if the key doesn't exist.</summary>
    public static string? GetValue(string state, string key)
    {
        foreach (var line in state.AsSpan().EnumerateLines())
        {
            if (line.Length > key.Length && line[key.Length] == '=' && line.StartsWith(key, StringComparison.Ordinal))
            {
                return line[(key.Length + 1)..].ToString();
            }
        }

        return null;
    }

    private static (string State, string Reply) Execute(string state, string[] command)
    {
        var key = command[1];
        var before = GetValue(state, key);
        var (after, reply) = command[0] is "LRANGE" or "RPUSH" or "LPOP" or "BLPOP"
            ? ListModel.Execute(command, before)
            : command[0][0] == 'X' ? StreamModel.Execute(command, before)
            : StringModel.Execute(command, before);
        return (after == before ? state : With(state, key, after), reply);
    }

    private static string With(string state, string key, string? value)
    {
        var lines = state.Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Where(line => !line.StartsWith($"{key}=", StringComparison.Ordinal));
        return string.Join('\n', value is null ? lines : lines.Append($"{key}={value}").Order(StringComparer.Ordinal));
    }
}
