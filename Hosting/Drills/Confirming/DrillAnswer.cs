using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Choices = System.Collections.Immutable.ImmutableSortedDictionary<string, bool?>;

namespace RedisTopologies.Hosting.Drills.Confirming;

/// <summary>Holds what the user has allowed and denied. A null value hasn't been answered yet.</summary>
/// <remarks>
/// A request that's missing from an existing list isn't sent, so a new route doesn't stop CI. A new queue needs an answer, because both
/// repeating its items and removing them can do harm.
/// </remarks>
internal sealed record DrillAnswer
{
    public const int CurrentVersion = 1;

    private static readonly Choices None = ImmutableSortedDictionary.Create<string, bool?>(StringComparer.Ordinal);

    [JsonRequired]
    public int Version { get; init; } = CurrentVersion;

    /// <summary>Gets the question's headings, for a reader of the file. The drill ignores them.</summary>
    public IReadOnlyList<string>? Notes { get; init; }

    public Choices? Requests { get; init; }

    public bool? CacheMisses { get; init; }

    public Choices? Queues { get; init; }

    public bool? DiscardChanges { get; init; }

    /// <summary>Gets a value indicating whether everything is allowed that the user hasn't denied.</summary>
    internal bool AllowsRest { get; init; }

    /// <summary>Gets a value indicating whether any request can still need an answer.</summary>
    internal bool HasOpenRequests => !AllowsRest && Requests?.ContainsValue(value: null) != false;

    public bool Allows(ProposedAction action) => Get(action) ?? (AllowsRest && !Denies(action));

    /// <summary>Determines whether an action is denied. A request without an answer is also denied by a route that matches it.</summary>
    public bool Denies(ProposedAction action) => Get(action) is { } allowed
        ? !allowed
        : action.Kind == ActionKind.Request && Requests?.Any(one => one.Value == false && Matches(one.Key, action.Name)) == true;

    /// <summary>Determines whether the user still has to answer an action.</summary>
    public bool IsOpen(ProposedAction action) =>
        !AllowsRest && Get(action) is null && (action.Kind != ActionKind.Request || Requests?.ContainsKey(action.Name) != false);

    /// <summary>Returns a copy of this answer in which each action in the question is allowed, denied, or unanswered.</summary>
    /// <param name="question">The question.</param>
    /// <param name="allowed">The indexes of the allowed actions, or null to leave every action unanswered.</param>
    /// <param name="hasRequests">Whether the drill has looked for requests, even if it found none.</param>
    public DrillAnswer With(DrillQuestion question, IReadOnlySet<int>? allowed, bool hasRequests)
    {
        var answer = this with
        {
            Notes = [.. question.Actions.Select(action => action.Heading.Replace(':', '.')).Distinct(), question.Warning],
            Requests = Requests ?? (hasRequests ? None : null),
        };
        return question.Actions.Index().Aggregate(answer, (result, one) => result.With(one.Item, allowed?.Contains(one.Index)));
    }

    /// <summary>Determines whether a route matches a request. A parameter matches any segment, and no query matches any query.</summary>
    private static bool Matches(string route, string request) =>
        route.Split('/') is var expected && (route.Contains('?') ? request : request.Split('?')[0]).Split('/') is var actual
        && expected.Length == actual.Length && expected.Zip(actual).All(pair =>
            (pair.First is ['{', .., '}'] && pair.Second.Length > 0) || pair.First.Equals(pair.Second, StringComparison.OrdinalIgnoreCase));

    private DrillAnswer With(ProposedAction action, bool? value) => action.Kind switch
    {
        ActionKind.Request => this with { Requests = Requests!.SetItem(action.Name, value) },
        ActionKind.CacheMisses => this with { CacheMisses = value },
        ActionKind.Queue => this with { Queues = (Queues ?? None).SetItem(action.Name, value) },
        _ => this with { DiscardChanges = value },
    };

    private bool? Get(ProposedAction action) => action.Kind switch
    {
        ActionKind.Request => Requests?.GetValueOrDefault(action.Name),
        ActionKind.CacheMisses => CacheMisses,
        ActionKind.Queue => Queues?.GetValueOrDefault(action.Name),
        _ => DiscardChanges,
    };
}
