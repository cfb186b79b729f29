using System.Globalization;

namespace RedisTopologies.Hosting.Drills.Confirming;

/// <summary>Shows a question to the user. Returns the indexes of the allowed actions, or null if the user cancels the drill.</summary>
internal delegate Task<IReadOnlySet<int>?> DrillPrompt(DrillQuestion question, CancellationToken cancellationToken);

/// <summary>Specifies something that a drill does only with the user's confirmation.</summary>
internal enum ActionKind
{
    Request,
    CacheMisses,
    Queue,
    DiscardChanges,
}

/// <summary>Describes one action that the user can allow or deny.</summary>
/// <param name="Kind">The kind of action.</param>
/// <param name="Name">The name of the request or queue in the answer file, or an empty string for another kind.</param>
/// <param name="Text">The description that the user sees.</param>
internal sealed record ProposedAction(ActionKind Kind, string Name, string Text)
{
    public static ProposedAction CacheMisses { get; } =
        new(ActionKind.CacheMisses, string.Empty, "Vary the GET requests, and bypass in-memory caches");

    /// <summary>
    /// Gets the <see cref="CacheMisses"/> action for a drill that runs on a copy of the data. Such a drill also deletes cache entries.
    /// </summary>
    public static ProposedAction CacheMissesOnCopy { get; } =
        CacheMisses with { Text = "Vary the GET requests, bypass in-memory caches, and delete HybridCache entries from a copy" };

    public static ProposedAction DiscardChanges { get; } =
        new(ActionKind.DiscardChanges, string.Empty, "Run on a copy of the Redis data, and discard the copy afterward");

    /// <summary>Gets a description of the consequences, which all actions of this kind share.</summary>
    public string Heading => Kind switch
    {
        ActionKind.Request => "Requests to send every second. Leave out any that change something, because their effects are real:",
        ActionKind.CacheMisses => "Cache misses. Each one calls whatever is behind the cache:",
        ActionKind.Queue =>
            "Possible queues. Their jobs can run several times. Leave out only real queues, which are then emptied in the copy:",
        _ => "Redis data. Databases keep their changes, so counters and cached values in Redis can be outdated afterward:",
    };

    public static ProposedAction ForRequest(string app, string route) =>
        new(ActionKind.Request, $"{app} GET {route}", $"{app} GET {route}");
}

/// <summary>Holds everything that a drill asks before it acts.</summary>
/// <param name="Actions">The actions that have no saved answer, ordered by kind.</param>
/// <param name="Services">The names of the other services that the apps are known to call.</param>
internal sealed record DrillQuestion(IReadOnlyList<ProposedAction> Actions, IReadOnlyList<string> Services)
{
    public const string Title = "Confirm what the drill may do";

    /// <summary>Gets a sentence that names the services that aren't copied.</summary>
    public string Warning => Services.Count == 0
        ? "The apps restart several times, and really call their databases and other services."
        : $"The apps restart several times, and really call these services and any others in their code: {string.Join(", ", Services)}.";

    /// <summary>Returns the question as lines of text, with a number for each action.</summary>
    public IEnumerable<string> GetLines() => Actions.Index()
        .GroupBy(one => one.Item.Heading, one => string.Create(CultureInfo.InvariantCulture, $"{one.Index + 1,4}. {one.Item.Text}"))
        .SelectMany(group => group.Prepend(group.Key)).Append(Warning);

    /// <summary>Parses a reply such as <c>yes</c>, <c>only 1,2</c>, or <c>except 3</c>. Returns null if it's anything else.</summary>
    public IReadOnlySet<int>? ParseReply(string reply)
    {
        var all = Enumerable.Range(0, Actions.Count).ToHashSet();
        var words = reply.ToLowerInvariant().Split([' ', ','], StringSplitOptions.RemoveEmptyEntries);
        var listed = words.Skip(1).Select(word => int.TryParse(word, CultureInfo.InvariantCulture, out var number) ? number - 1 : -1)
            .ToHashSet();
        return words switch
        {
            ["y" or "yes"] => all,
            ["only", _, ..] when listed.IsSubsetOf(all) => listed,
            ["except", _, ..] when listed.IsSubsetOf(all) => all.Except(listed).ToHashSet(),
            _ => null,
        };
    }
}
