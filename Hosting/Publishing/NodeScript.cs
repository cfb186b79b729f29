using System.Globalization;
using System.Text;

namespace RedisTopologies.Hosting.Publishing;

/// <summary>Builds the shell script that a published node runs to form, repair and leave its topology.</summary>
/// <param name="Parts">
/// The script files to append to the common files. A function in a later file overrides a function with the same name in an earlier file.
/// </param>
internal sealed record NodeScript(params string[] Parts)
{
    /// <summary>The script file that keeps the evidence of which node has the latest data.</summary>
    public const string Records = "records.sh";

    /// <summary>The script file for master-replica replication, with or without Sentinel.</summary>
    public const string Replication = "replication.sh";

    /// <summary>The script file that adapts the common functions to the RaftNode image.</summary>
    public const string RaftNode = "raftnode.sh";

    /// <summary>The script file for nodes that use TLS.</summary>
    public const string Tls = "tls.sh";

    /// <summary>
    /// The script arguments that select the readiness check, the liveness check, the graceful failover before shutdown, a forced promotion
    /// and the check for a completed resize.
    /// </summary>
    public const string Ready = "ready";
    public const string Alive = "alive";
    public const string Leave = "leave";
    public const string Promote = "promote";
    public const string Resized = "resized";

    /// <summary>The script file that reads the topology's size at run time.</summary>
    public const string Shape = "shape.sh";

    /// <summary>The script file that resizes a master and its replicas, with or without Sentinel.</summary>
    public const string ReplicationResize = "replication-resize.sh";

    private static readonly string[] CommonFiles = ["node.sh", "secrets.sh", "rotation.sh", "revisions.sh", "lifecycle.sh"];

    /// <summary>
    /// Shell code that reruns the script without carriage returns if the file has CRLF line endings. This code works with both kinds of
    /// line endings, so it must come before all other code, including blank lines.
    /// </summary>
    private const string CrlfWorkaround = """
        # If this file was saved with CRLF line endings, line_end contains a CR, and the script reruns itself with the CRs removed.
        line_end=
        [ -z "$line_end" ] || exec sh -c "$(tr -d '\r' <"$0")" "$0" "$@" # This comment absorbs the CR on this line.
        """;

    /// <summary>Tells ShellCheck that each topology leaves some variables unused and overrides some functions.</summary>
    private const string ShellCheckOptions = "# shellcheck disable=SC2034,SC2317,SC2329";

    /// <summary>Gets the script for a standalone server.</summary>
    public static NodeScript Standalone { get; } = new();

    /// <summary>Gets the script files that resize the topology. Empty if the topology can't be resized.</summary>
    public IReadOnlyList<string> ResizeParts { get; init; } = [];

    /// <summary>
    /// Gets the number of masters among which a new topology divides its keys, or null if one primary holds all keys.
    /// </summary>
    public int? Shards { get; init; }

    /// <summary>Gets the topology-specific shell variables to define at the top of the script.</summary>
    public IReadOnlyDictionary<string, string> Variables { get; init; } = new Dictionary<string, string>(StringComparer.Ordinal);

    /// <summary>
    /// Gets the shell variables that are initialized from the container's environment, mapped to the names of their environment variables.
    /// </summary>
    public IReadOnlyDictionary<string, string> Imports { get; init; } = new Dictionary<string, string>(StringComparer.Ordinal);

    /// <summary>Generates the complete script for a group of nodes.</summary>
    /// <param name="header">The comment to put at the top of the script.</param>
    /// <param name="variables">The shell variables that are common to all topologies.</param>
    /// <param name="settings">The contents of the server's configuration file. The shell expands variables in this text.</param>
    public string Write(string header, IEnumerable<KeyValuePair<string, string>> variables, string settings)
    {
        var text = new StringBuilder($"#!/bin/sh\n# {header}\n{ShellCheckOptions}\n{CrlfWorkaround}\n\n");
        foreach (var (name, value) in variables.Concat(Variables))
        {
            var word = Imports.TryGetValue(name, out var variable)
                ? $"${variable}"
                : $"'{value.Replace("'", @"'\''", StringComparison.Ordinal)}'";
            text.Append(CultureInfo.InvariantCulture, $"{name}={word}\n");
        }

        text.Append('\n').AppendJoin('\n', CommonFiles.Select(Read));
        text.Append(CultureInfo.InvariantCulture, $"\nsettings() {{\n  cat <<END\n{settings}END\n}}\n");
        foreach (var part in Parts)
        {
            text.Append('\n').Append(Read(part));
        }

        return text.Append("\nrun \"$@\"\n").ToString();
    }

    /// <summary>Escapes user-supplied text so that the shell doesn't expand it when writing the configuration file.</summary>
    public static string Escape(string text) =>
        string.Concat(text.Select(character => character is '$' or '`' or '\\' ? $"\\{character}" : $"{character}"));

    /// <summary>Returns the contents of an embedded script file.</summary>
    public static string Read(string file)
    {
        using var stream = typeof(NodeScript).Assembly.GetManifestResourceStream(file)
            ?? throw new InvalidOperationException($"The embedded resource {file} was not found.");
        using var reader = new StreamReader(stream);
        return reader.ReadToEnd();
    }
}
