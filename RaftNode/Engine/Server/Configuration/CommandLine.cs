namespace RaftNode.Server.Configuration;

/// <summary>The command line of the server: <c>[redis.conf] [--name value ...]...</c>, as redis-server has it.</summary>
/// <remarks>The image puts its own file first. The command of a container follows: <c>[redis-server] [redis.conf] [options]</c>.</remarks>
/// <param name="Path">The whole path of the last file of settings, or null.</param>
/// <param name="Lines">
/// The lines of the file and of those that it includes, then those of the options, each with where it comes from.
/// </param>
internal sealed record CommandLine(string? Path, IReadOnlyList<(string Line, string Origin)> Lines)
{
    private const string OptionStart = "--";

    private const string Include = "include";

    /// <summary>The one option whose value may be missing for an empty one, since scripts build it from a list that may be empty.</summary>
    private const string Save = "save";

    /// <summary>Files that include each other have no end.</summary>
    private const int MaxIncludeDepth = 16;

    private static readonly string[] Servers = ["redis-server", "valkey-server", "redis-stack-server", "keydb-server", "raftnode"];

    private static readonly string[] Shells = ["sh", "bash", "ash", "docker-entrypoint.sh"];

    /// <summary>The number of lines, from the first one on, that come from files.</summary>
    public int FileLines { get; private init; }

    /// <summary>Nothing but defaults.</summary>
    public static CommandLine Empty { get; } = new(null, []);

    /// <summary>Reads the arguments of the process, and the files that they name.</summary>
    /// <exception cref="ConfigurationException">A file cannot be read, or files include each other.</exception>
    public static CommandLine Read(IReadOnlyList<string> arguments)
    {
        var lines = new List<(string, string)>();
        var next = 0;
        string? path = null;
        for (; next < arguments.Count && !IsOption(arguments[next]); next++)
        {
            var argument = arguments[next];
            if (IsProgram(argument, Shells))
            {
                throw new ConfigurationException(
                    $"{argument}: the arguments are settings, not a command. Leave the shell out and give the options alone: --save 60 1");
            }

            if (IsProgram(argument, Servers))
            {
                continue;
            }

            // redis-server takes other words after its file as a line of settings.
            if (next > 0 && !IsProgram(arguments[next - 1], Servers) && !argument.EndsWith(".conf", StringComparison.OrdinalIgnoreCase))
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

    /// <summary>Reads an option with its values, each of which is a word as it is, whatever characters it has.</summary>
    private static (string Line, string Origin) ReadOption(IReadOnlyList<string> arguments, ref int next)
    {
        // It may be a whole line, such as "--port 6380", which is then read as one.
        var option = arguments[next++];
        var line = IsOption(option) ? option[OptionStart.Length..] : option;
        var name = ConfigurationLine.FirstWord(line);
        var values = new List<string>();

        // The first value may begin with -- itself, as a password may.
        var isFirst = line == name && !name.Equals(Save, StringComparison.OrdinalIgnoreCase);
        for (; next < arguments.Count && (isFirst || !IsOption(arguments[next])); isFirst = false)
        {
            values.Add(ConfigurationLine.Quoted(arguments[next++]));
        }

        if (line.Equals(Save, StringComparison.OrdinalIgnoreCase) && values.Count == 0)
        {
            values.Add("\"\"");
        }

        return (string.Join(' ', values.Prepend(line)), $"option {OptionStart}{ConfigurationLine.ShownName(line)}");
    }

    /// <summary>A file of settings may have the name of a program, as <c>/etc/raftnode</c> has, but is in no folder <c>bin</c>.</summary>
    private static bool IsProgram(string argument, string[] names) => argument.Split('/') switch
    {
        [var name] => names.Contains(name) && !File.Exists(name),
        [.., "bin" or "sbin", var name] => names.Contains(name),
        _ => false,
    };

    private static bool IsOption(string argument) => argument.StartsWith(OptionStart, StringComparison.Ordinal);

    private static void AddFile(List<(string, string)> lines, string path, int depth)
    {
        if (depth > MaxIncludeDepth)
        {
            throw new ConfigurationException($"{path}: files include each other without end");
        }

        var number = 0;
        foreach (var line in Try(() => ConfigurationFile.Read(path)))
        {
            number++;
            if (ConfigurationLine.FirstWord(line).Equals(Include, StringComparison.OrdinalIgnoreCase))
            {
                foreach (var included in Try(() => ConfigurationLine.Split(line).Skip(1).SelectMany(IncludedFiles.Of).ToArray()))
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
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException or SettingException)
        {
            throw new ConfigurationException(
                $"The settings cannot be read: {problem.Message} The first argument is a file of settings unless it begins with --.");
        }
    }
}
