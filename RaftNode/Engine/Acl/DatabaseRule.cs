using System.Buffers.Text;
using System.Collections.Immutable;
using System.Globalization;
using System.Text;
using RaftNode.Commands;
using RedisLib.Resp;

namespace RaftNode.Acl;

/// <summary>Valkey's rules <c>db=0,2</c> and <c>resetdbs</c>, which limit a selector to some databases.</summary>
internal sealed class DatabaseRule(ImmutableSortedSet<int> numbers)
{
    private const AclCategories OfKeys = AclCategories.Keyspace | AclCategories.Read | AclCategories.Write;

    public static DatabaseRule None { get; } = new([]);

    /// <summary>Parses the comma-separated numbers after <c>db=</c>.</summary>
    /// <exception cref="RuleException">The list is malformed.</exception>
    public static DatabaseRule Parse(string list) => new([.. list.Split(',').Select(ParseNumber)]);

    /// <summary>Returns the denial of a request that uses another database, or null.</summary>
    /// <param name="command">The command of the request.</param>
    /// <param name="request">The request.</param>
    /// <param name="selected">The database that is selected when the request runs.</param>
    public Denial? Judge(Command command, in RespRequest request, int selected)
    {
        for (var position = 1; position < request.Count; position++)
        {
            if (NamesDatabase(command, request, position) && !Allows(request[position]))
            {
                return new Denial(Right.Database, command, position);
            }
        }

        var isAllowed = command.Name switch
        {
            "flushall" => false,
            "swapdb" => true,
            "cluster|countkeysinslot" or "cluster|getkeysinslot" => numbers.Contains(0),
            _ => !UsesKeys(command) || numbers.Contains(selected),
        };
        return isAllowed ? null : new Denial(Right.Database, command);
    }

    public override string ToString() => numbers.IsEmpty ? "resetdbs" : $"db={string.Join(',', numbers)}";

    private static int ParseNumber(string text) => int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
        ? number
        : throw new RuleException($"{RuleException.Syntax}: db= takes database numbers, such as db=0,2");

    private static bool NamesDatabase(Command command, in RespRequest request, int position) => command.Name switch
    {
        "select" or "swapdb" => true,
        "move" => position == 2,
        "copy" => position > 3 && Ascii.EqualsIgnoreCase(request[position - 1], "DB"u8),
        _ => false,
    };

    /// <summary>WATCH and scripts have keys but none of the categories. KEYS, SCAN and FLUSHDB have a category but name no keys.</summary>
    private static bool UsesKeys(Command command) => (command.AllCategories & OfKeys) != AclCategories.None || command.Keys.HasKeys;

    private bool Allows(ReadOnlySpan<byte> argument) => Utf8Parser.TryParse(argument, out int number, out _) && numbers.Contains(number);
}
