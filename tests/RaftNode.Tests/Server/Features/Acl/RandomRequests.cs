using RaftNode.Commands;

namespace RaftNode.Tests.Server.Features.Acl;

/// <summary>
/// Generates random ACL rules, and random requests based on each command's documented arguments. The set of key names is small so that
/// rules often match requests.
/// </summary>
internal sealed class RandomRequests(int seed, Command[] commands)
{
    private static readonly string[] Names = ["a", "a1", "a2", "b", "b1", "a*"];
    private static readonly string[] Patterns = ["a*", "b*", "a?", "[ab]1", "[^a]*", "a", "*1", "a\\*"];
    private static readonly string[] KeyPrefixes = ["~", "~", "%R~", "%W~", "%RW~", "%wr~"];
    private static readonly string[] Categories = [.. Enum.GetNames<AclCategories>().Skip(1), "all"];
    private static readonly string[] Others =
    [
        "allkeys", "resetkeys", "allchannels", "resetchannels", "%R~*", "+select|1", "+get|a", "-client", "+config", "+xinfo", "nocommands",
        "+nosuch", "-get|a", "%X~a", "+@nosuch", "+config|get|x", "clearselectors",
    ];

    private readonly Random _random = new(seed);

    public string[] Rules() =>
        [.. Selector(), .. Enumerable.Range(0, _random.Next(3)).SelectMany(_ => $"({string.Join(' ', Selector())})".Split(' '))];

    public string[] Request()
    {
        var (command, count) = (Pick(commands), _random.Next(1, 4));
        return [.. command.Name.Split('|'), .. ArgumentSyntax.Parse(command.Arguments).SelectMany(argument => Words(argument, count))];
    }

    public T Pick<T>(IReadOnlyList<T> choices) => choices[_random.Next(choices.Count)];

    private IEnumerable<string> Selector() =>
        Enumerable.Range(0, _random.Next(2, 9)).Select(_ => Rule()).Prepend(Pick(["+@all", "+@slow", "+@write", "+@read"]));

    private string Rule() => _random.Next(12) switch
    {
        < 3 => Pick(["+@", "-@"]) + Pick(Categories),
        < 5 => Pick(["+", "-"]) + Pick(commands).Name,
        < 9 => Pick(KeyPrefixes) + Pick(Patterns),
        < 11 => $"&{Pick(Patterns)}",
        _ => Pick(Others),
    };

    /// <summary>
    /// Generates the values for a command argument. All numbers and repeat counts in a request are equal, so that <c>numkeys</c> matches
    /// the number of keys.
    /// </summary>
    private IEnumerable<string> Words(CommandArgument argument, int count) => argument.IsOptional && _random.Next(2) == 0 ? [] :
        Enumerable.Range(0, argument is { IsMultiple: true, RepeatsToken: false } ? count : 1)
            .SelectMany(_ => Value(argument, count)).Prepend(argument.Token).OfType<string>();

    private IEnumerable<string> Value(CommandArgument argument, int count) => argument.Type switch
    {
        ArgumentType.PureToken => [],
        ArgumentType.OneOf => Words(Pick(argument.Parts), count),
        ArgumentType.Block => argument.Parts.SelectMany(part => Words(part, count)),
        ArgumentType.Integer or ArgumentType.Double or ArgumentType.UnixTime => [$"{count}"],
        _ => [Pick(Names)],
    };
}
