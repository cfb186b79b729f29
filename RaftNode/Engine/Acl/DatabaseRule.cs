using System.Buffers.Text;
using System.Collections.Immutable;
using System.Globalization;
using System.Text;
using RaftNode.Commands;
using RedisLib.Resp;

namespace RaftNode.Acl;

/// <summary>
/// Represents Valkey's database ACL rules, such as <c>db=0,2</c> and <c>resetdbs</c>, which restrict a selector to specific databases.
/// </summary>
internal sealed class DatabaseRule(ImmutableSortedSet<int> numbers)
{
    private const AclCategories KeyCategories = AclCategories.Keyspace | AclCategories.Read | AclCategories.Write;

    public static DatabaseRule None { get; } = new([]);

    /// <summary>Parses the comma-separated database numbers that follow <c>db=</c>.</summary>
    /// <exception cref="RuleException">The list is malformed.</exception>
    public static DatabaseRule Parse(string list) => new([.. list.Split(',').Select(ParseNumber)]);

    /// <summary>Checks whether a request accesses only permitted databases.</summary>
    /// <param name="command">The command being run.</param>
    /// <param name="request">The request to check.</param>
    /// <param name="selected">The database that is selected when the request runs.</param>
    /// <returns>The denial, or <see langword="null"/> if the request is allowed.</returns>
    public Denial? Check(Command command, in RespRequest request, int selected)
    {
        for (var position = 1; position < request.Count; position++)
        {
            if (IsDatabaseArgument(command, request, position) && !Allows(request[position]))
            {
                return new Denial(PermissionKind.Database, command, position);
            }
        }

        var isAllowed = command.Name switch
        {
            "flushall" => false,
            "swapdb" => true,
            "cluster|countkeysinslot" or "cluster|getkeysinslot" => numbers.Contains(0),
            _ => !UsesKeys(command) || numbers.Contains(selected),
        };
        return isAllowed ? null : new Denial(PermissionKind.Database, command);
    }

    public override string ToString() => numbers.IsEmpty ? "resetdbs" : $"db={string.Join(',', numbers)}";

    private static int ParseNumber(string text) => int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
        ? number
        : throw new RuleException($"{RuleException.Syntax}: db= takes database numbers, such as db=0,2");

    private static bool IsDatabaseArgument(Command command, in RespRequest request, int position) => command.Name switch
    {
        "select" or "swapdb" => true,
        "move" => position == 2,
        "copy" => position > 3 && Ascii.EqualsIgnoreCase(request[position - 1], "DB"u8),
        _ => false,
    };

    /// <summary>
    /// Determines whether a command accesses the keyspace. Both checks are needed: WATCH and scripts take keys but have no keyspace
    /// category, while KEYS, SCAN, and FLUSHDB have a category but take no keys.
    /// </summary>
    private static bool UsesKeys(Command command) => (command.AllCategories & KeyCategories) != AclCategories.None || command.Keys.HasKeys;

    private bool Allows(ReadOnlySpan<byte> argument) => Utf8Parser.TryParse(argument, out int number, out _) && numbers.Contains(number);
}
