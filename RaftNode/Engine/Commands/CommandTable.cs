using System.Collections.Frozen;
using System.Text;
using RedisLib.Resp;

namespace RaftNode.Commands;

/// <summary>All commands by their names. Only the thread that executes commands looks them up.</summary>
internal sealed class CommandTable
{
    /// <summary>Longer than any name, so that a huge one is not even looked up.</summary>
    private const int MaxNameBytes = 32;

    private readonly FrozenDictionary<string, Command> _commands;
    private readonly FrozenDictionary<string, Command>.AlternateLookup<ReadOnlySpan<char>> _lookup;
    private readonly Dictionary<ulong, Command> _byShortName;
    private readonly CommandTable? _whole;

    /// <summary>The last short name that was looked up. The requests of a pipeline mostly have the same.</summary>
    private (ulong Name, Command? Command) _last;

    /// <summary>Makes the table. A row with a name such as <c>client|tracking</c> joins the subcommands of its container.</summary>
    public CommandTable(IEnumerable<Command> commands)
    {
        _commands = commands.GroupBy(command => command.Name.Split('|')[0], StringComparer.Ordinal)
            .ToFrozenDictionary(rows => rows.Key, Merge, StringComparer.OrdinalIgnoreCase);
        _lookup = _commands.GetAlternateLookup<ReadOnlySpan<char>>();
        _byShortName = All.Where(command => command.Name.Length < sizeof(ulong))
            .ToDictionary(command => Pack(Encoding.ASCII.GetBytes(command.Name)));
    }

    private CommandTable(CommandTable whole, IReadOnlySet<string> removed)
        : this(whole.All.Where(command => !removed.Contains(command.Name))) => _whole = whole;

    /// <summary>The table with commands that logs have too, though clients do not any more.</summary>
    public CommandTable Whole => _whole ?? this;

    /// <summary>The table that clients see without some commands.</summary>
    public CommandTable Without(IReadOnlySet<string> removed) => removed.Count == 0 ? this : new CommandTable(this, removed);

    public IReadOnlyCollection<Command> All => _commands.Values;

    /// <summary>The command of a request, or the one of its container that the second string names; null when there is none.</summary>
    public Command? Find(in RespRequest request)
    {
        var command = Find(request[0]);
        return command is { Subcommands.Count: > 0 } && request.Count > 1 ? command.FindSubcommand(request[1]) : command;
    }

    /// <summary>The command of a name such as <c>get</c> or <c>config|set</c>, in any case, or null.</summary>
    public Command? FindByFullName(ReadOnlySpan<byte> name)
    {
        var bar = name.IndexOf((byte)'|');
        return bar < 0 ? Find(name) : Find(name[..bar])?.FindSubcommand(name[(bar + 1)..]);
    }

    /// <summary>The command of a name in any case, or null.</summary>
    public Command? Find(ReadOnlySpan<byte> name) => name.Length >= sizeof(ulong) ? FindLong(name) : FindShort(Pack(name));

    private static Command Merge(IGrouping<string, Command> rows)
    {
        var container = rows.Single(row => row.Name == rows.Key);
        var added = rows.Where(row => row.Name != rows.Key).ToArray();
        return added.Length == 0
            ? container
            : container with { Subcommands = [.. container.Subcommands.Concat(added).OrderBy(row => row.Name, StringComparer.Ordinal)] };
    }

    /// <summary>A short name's length and its bytes in lower case, as one number: that is cheaper to look up than text.</summary>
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
