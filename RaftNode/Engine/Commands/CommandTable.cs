using System.Collections.Frozen;
using System.Text;
using RedisLib.Resp;

namespace RaftNode.Commands;

/// <summary>Maps command names to command definitions. Lookups must run on the command execution thread.</summary>
internal sealed class CommandTable
{
    /// <summary>An upper bound on the length of a command name. Longer names are treated as unknown without a lookup.</summary>
    private const int MaxNameBytes = 32;

    private readonly FrozenDictionary<string, Command> _commands;
    private readonly FrozenDictionary<string, Command>.AlternateLookup<ReadOnlySpan<char>> _lookup;
    private readonly Dictionary<ulong, Command> _byShortName;
    private readonly CommandTable? _full;

    /// <summary>Caches the most recent short-name lookup, because pipelined requests usually repeat the same command.</summary>
    private (ulong Name, Command? Command) _last;

    /// <summary>
    /// Creates the command table. A definition with a name such as <c>client|tracking</c> is added as a subcommand of its parent command.
    /// </summary>
    public CommandTable(IEnumerable<Command> commands)
    {
        _commands = commands.GroupBy(command => command.Name.Split('|')[0], StringComparer.Ordinal)
            .ToFrozenDictionary(definitions => definitions.Key, Merge, StringComparer.OrdinalIgnoreCase);
        _lookup = _commands.GetAlternateLookup<ReadOnlySpan<char>>();
        _byShortName = All.Where(command => command.Name.Length < sizeof(ulong))
            .ToDictionary(command => Pack(Encoding.ASCII.GetBytes(command.Name)));
    }

    private CommandTable(CommandTable full, IReadOnlySet<string> removed)
        : this(full.All.Where(command => !removed.Contains(command.Name))) => _full = full;

    /// <summary>The full command table, including commands that are hidden from clients but can still appear in a replayed log.</summary>
    public CommandTable Full => _full ?? this;

    /// <summary>Returns a client-facing command table that excludes the given commands.</summary>
    public CommandTable Without(IReadOnlySet<string> removed) => removed.Count == 0 ? this : new CommandTable(this, removed);

    public IReadOnlyCollection<Command> All => _commands.Values;

    /// <summary>Finds the command or subcommand for a request. Returns null if it is unknown.</summary>
    public Command? Find(in RespRequest request)
    {
        var command = Find(request[0]);
        return command is { Subcommands.Count: > 0 } && request.Count > 1 ? command.FindSubcommand(request[1]) : command;
    }

    /// <summary>
    /// Finds a command by its full name, such as <c>get</c> or <c>config|set</c>, ignoring case. Returns null if it is unknown.
    /// </summary>
    public Command? FindByFullName(ReadOnlySpan<byte> name)
    {
        var bar = name.IndexOf((byte)'|');
        return bar < 0 ? Find(name) : Find(name[..bar])?.FindSubcommand(name[(bar + 1)..]);
    }

    /// <summary>Finds a top-level command by name, ignoring case. Returns null if it is unknown.</summary>
    public Command? Find(ReadOnlySpan<byte> name) => name.Length >= sizeof(ulong) ? FindLong(name) : FindShort(Pack(name));

    private static Command Merge(IGrouping<string, Command> definitions)
    {
        var container = definitions.Single(definition => definition.Name == definitions.Key);
        var added = definitions.Where(definition => definition.Name != definitions.Key).ToArray();
        return added.Length == 0
            ? container
            : container with { Subcommands =
                [.. container.Subcommands.Concat(added).OrderBy(definition => definition.Name, StringComparer.Ordinal)] };
    }

    /// <summary>
    /// Packs the length and lowercase bytes of a short command name into one integer, which is faster to look up than a string.
    /// </summary>
    private static ulong Pack(ReadOnlySpan<byte> name)
    {
        var packed = (ulong)name.Length;
        foreach (var letter in name)
        {
            packed = (packed << 8) | (char.IsAsciiLetterUpper((char)letter) ? letter | 0x20u : letter);
        }

        return packed;
    }

    private Command? FindShort(ulong name)
    {
        if (name != _last.Name)
        {
            _last.Name = name;
            _byShortName.TryGetValue(name, out _last.Command);
        }

        return _last.Command;
    }

    private Command? FindLong(ReadOnlySpan<byte> name)
    {
        if (name.Length > MaxNameBytes)
        {
            return null;
        }

        Span<char> characters = stackalloc char[MaxNameBytes];
        for (var i = 0; i < name.Length; i++)
        {
            characters[i] = (char)name[i];
        }

        return _lookup.TryGetValue(characters[..name.Length], out var command) ? command : null;
    }
}
