using System.Globalization;
using System.Text;

namespace RedisTopologies.Hosting.Publishing;

/// <summary>
/// The functions with which a published node forms its topology, mends it and leaves it, beside those that all nodes have.
/// </summary>
/// <param name="Parts">The names of the script files, in the order in which they take each other's functions' places.</param>
internal sealed record NodeScript(params string[] Parts)
{
    /// <summary>The functions that all masters with replicas share.</summary>
    public const string Replication = "replication.sh";

    /// <summary>The functions for RaftNode's image.</summary>
    public const string RaftNode = "raftnode.sh";

    /// <summary>The functions of nodes with TLS.</summary>
    public const string Tls = "tls.sh";

    /// <summary>The script's arguments for the health checks and the hand-over.</summary>
    public const string Ready = "ready";
    public const string Alive = "alive";
    public const string Leave = "leave";

    private const string Common = "node.sh";

    /// <summary>The repair of line ends works with LF and CR LF, so it comes before all other lines, even empty ones.</summary>
    private const string LineEndRepair = """
        # Editors and Git on Windows end lines with CR LF. The variable then holds a CR, and the script runs itself without them.
        line_end=
        [ -z "$line_end" ] || exec sh -c "$(tr -d '\r' <"$0")" "$0" "$@" # This comment takes the CR of its own line.
        """;

    /// <summary>A server that depends on no other.</summary>
    public static NodeScript OfServer { get; } = new();

    /// <summary>The values that the functions read, by their names in the shell.</summary>
    public IReadOnlyDictionary<string, string> Variables { get; init; } = new Dictionary<string, string>(StringComparer.Ordinal);

    /// <summary>The shell variables that the script reads from the container's environment, with the variable that holds each.</summary>
    public IReadOnlyDictionary<string, string> Imports { get; init; } = new Dictionary<string, string>(StringComparer.Ordinal);

    /// <summary>The whole script of one sort of nodes.</summary>
    /// <param name="remark">The first line.</param>
    /// <param name="variables">The values that all kinds of nodes have.</param>
    /// <param name="settings">The file of settings, in which the shell fills in variables.</param>
    public string Write(string remark, IEnumerable<KeyValuePair<string, string>> variables, string settings)
    {
        var text = new StringBuilder($"#!/bin/sh\n# {remark}\n{LineEndRepair}\n\n");
        foreach (var (name, value) in variables.Concat(Variables))
        {
            var word = Imports.TryGetValue(name, out var variable)
                ? $"${variable}"
                : $"'{value.Replace("'", @"'\''", StringComparison.Ordinal)}'";
            text.Append(CultureInfo.InvariantCulture, $"{name}={word}\n");
        }

        text.Append('\n').Append(Read(Common));
        text.Append(CultureInfo.InvariantCulture, $"\nsettings() {{\n  cat <<END\n{settings}END\n}}\n");
        foreach (var part in Parts)
        {
            text.Append('\n').Append(Read(part));
        }

        return text.Append("\nrun \"$@\"\n").ToString();
    }

    /// <summary>A text of a user on a line of the settings, in which the shell is to fill in nothing.</summary>
    public static string Literal(string text) =>
        string.Concat(text.Select(character => character is '$' or '`' or '\\' ? $"\\{character}" : $"{character}"));

    private static string Read(string file)
    {
        using var stream = typeof(NodeScript).Assembly.GetManifestResourceStream(file)
            ?? throw new InvalidOperationException($"{file} is not in the assembly.");
        using var reader = new StreamReader(stream);
        return reader.ReadToEnd();
    }
}
