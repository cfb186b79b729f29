namespace RaftNode.Server.Configuration;

/// <summary>
/// Represents the server's command line, which has the same syntax as that of redis-server: <c>[redis.conf] [--name value ...]...</c>.
/// </summary>
/// <remarks>
/// The container image passes its own configuration file first, followed by the container's command: <c>[redis-server] [redis.conf]
/// [options]</c>.
/// </remarks>
/// <param name="Path">The full path of the last configuration file, or null if there is none.</param>
/// <param name="Lines">
/// The lines of the configuration files and their includes, followed by the command-line options. Each line is paired with its origin.
/// </param>
internal sealed record CommandLine(string? Path, IReadOnlyList<(string Line, string Origin)> Lines)
{
    private const string OptionPrefix = "--";

    private const string Include = "include";

    /// <summary>
    /// The only option whose value can be omitted to mean an empty value. Scripts often build this option from a list that can be empty.
    /// </summary>
    private const string Save = "save";

    /// <summary>The maximum nesting depth of <c>include</c> directives. The limit detects circular includes.</summary>
    private const int MaxIncludeDepth = 16;

    private static readonly string[] Servers = ["redis-server", "valkey-server", "redis-stack-server", "keydb-server", "raftnode"];

    private static readonly string[] Shells = ["sh", "bash", "ash", "docker-entrypoint.sh"];

    /// <summary>Gets the number of leading entries in <see cref="Lines"/> that come from configuration files.</summary>
    public int FileLines { get; private init; }

    /// <summary>Gets an empty command line, which leaves all settings at their defaults.</summary>
    public static CommandLine Empty { get; } = new(null, []);

    /// <summary>Parses the process arguments and reads the configuration files that they specify.</summary>
    /// <exception cref="ConfigurationException">A file can't be read, or the includes are circular.</exception>
    public static CommandLine Read(IReadOnlyList<string> arguments)
    {
        var lines = new List<(string, string)>();
        var next = 0;
        string? path = null;
        for (; next < arguments.Count && !IsOption(arguments[next]); next++)
        {
            var argument = arguments[next];
            if (IsExecutable(argument, Shells))
            {
                throw new ConfigurationException(
                    $"{argument}: the arguments must be settings, not a shell command. Pass only the options, such as --save 60 1");
            }

            if (IsExecutable(argument, Servers))
            {
                continue;
            }

            // redis-server treats any other arguments after the configuration file as a configuration line.
            if (next > 0 && !IsExecutable(arguments[next - 1], Servers) && !argument.EndsWith(".conf", StringComparison.OrdinalIgnoreCase))
            {
                break;
            }

            path = System.IO.Path.GetFullPath(argument);
            AddFile(lines, path, depth: 0);
        }

        var fileLines = lines.Count;
        while (next < arguments.Count)
        {
            lines.Add(ReadOption(arguments, ref next));
        }

        return new CommandLine(path, lines) { FileLines = fileLines };
    }

    /// <summary>
    /// Converts an option and its values to a configuration line. Each value is quoted as needed so that it remains a single word.
    /// </summary>
    private static (string Line, string Origin) ReadOption(IReadOnlyList<string> arguments, ref int next)
    {
        // The argument can be a whole configuration line, such as "--port 6380".
        var option = arguments[next++];
        var line = IsOption(option) ? option[OptionPrefix.Length..] : option;
        var name = ConfigurationLine.FirstWord(line);
        var values = new List<string>();

        // The first value can itself start with "--", for example if it is a password.
        var isFirst = line == name && !name.Equals(Save, StringComparison.OrdinalIgnoreCase);
        for (; next < arguments.Count && (isFirst || !IsOption(arguments[next])); isFirst = false)
        {
            values.Add(ConfigurationLine.Quote(arguments[next++]));
        }

        if (line.Equals(Save, StringComparison.OrdinalIgnoreCase) && values.Count == 0)
        {
            values.Add("\"\"");
        }

        return (string.Join(' ', values.Prepend(line)), $"option {OptionPrefix}{ConfigurationLine.GetDisplayName(line)}");
    }

    /// <summary>
    /// Returns whether an argument refers to one of the specified executables. A path matches only in a <c>bin</c> or <c>sbin</c>
    /// directory, because a configuration file such as <c>/etc/raftnode</c> can have the same name.
    /// </summary>
    private static bool IsExecutable(string argument, string[] names) => argument.Split('/') switch
    {
        [var name] => names.Contains(name) && !File.Exists(name),
        [.., "bin" or "sbin", var name] => names.Contains(name),
        _ => false,
    };

    private static bool IsOption(string argument) => argument.StartsWith(OptionPrefix, StringComparison.Ordinal);

    private static void AddFile(List<(string, string)> lines, string path, int depth)
    {
        if (depth > MaxIncludeDepth)
        {
            throw new ConfigurationException($"{path}: the include directives are circular or nested too deeply");
        }

        var number = 0;
        foreach (var line in Try(() => ConfigurationFile.Read(path)))
        {
            number++;
            if (ConfigurationLine.FirstWord(line).Equals(Include, StringComparison.OrdinalIgnoreCase))
            {
                foreach (var included in Try(() => ConfigurationLine.Split(line).Skip(1).SelectMany(IncludedFiles.Resolve).ToArray()))
                {
                    AddFile(lines, included, depth + 1);
                }
            }
            else
            {
                lines.Add((line, $"{path}, line {number}"));
            }
        }
    }

    private static T Try<T>(Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or SettingException)
        {
            throw new ConfigurationException(
                $"Failed to read the configuration: {exception.Message} The first argument is a file name unless it starts with --.");
        }
    }
}
