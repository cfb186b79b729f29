using System.Text;
using RedisLib.Resp;

namespace NodeAgent.Core.Settings;

/// <summary>Looks up the values in a server's configuration.</summary>
internal sealed class ServerSettings(AgentSettings settings)
{
    private readonly string[][] _lines = [.. settings.Configuration.Concat(settings.UserConfiguration).Select(Split)];

    /// <summary>Returns a value as one argument of a configuration line.</summary>
    public static string Quote(string value) =>
        $"\"{value.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal)}\"";

    /// <summary>Returns the arguments of each line that has one of these names, in order.</summary>
    public IEnumerable<string[]> GetAll(params string[] names) =>
        _lines.Where(line => line.Length > 1 && names.Contains(line[0], StringComparer.OrdinalIgnoreCase)).Select(line => line[1..]);

    /// <summary>Returns the first argument of the last line that has one of these names, or null if there is no such line.</summary>
    public string? Get(params string[] names) => GetAll(names).LastOrDefault()?[0];

    public bool IsOn(params string[] names) => string.Equals(Get(names), "yes", StringComparison.OrdinalIgnoreCase);

    private static string[] Split(string line) =>
        InlineWords.TrySplit(Encoding.UTF8.GetBytes(line), out var words) ? [.. words.Select(Encoding.UTF8.GetString)] : [];
}
