using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Choices = System.Collections.Immutable.ImmutableSortedDictionary<string, bool?>;

namespace RedisTopologies.Hosting.Drills.Confirming;

/// <summary>Holds what the user has allowed and denied. A null value hasn't been answered yet.</summary>
/// <remarks>
/// A request or queue that's missing from an existing list is denied without a question, so that a change in an app doesn't stop CI.
/// </remarks>
internal sealed record DrillAnswer
{
    public const int CurrentVersion = 1;

    private static readonly Choices None = ImmutableSortedDictionary.Create<string, bool?>(StringComparer.Ordinal);

    [JsonRequired]
    public int Version { get; init; } = CurrentVersion;

    /// <summary>Gets the question's headings, for a reader of the file. The drill ignores them.</summary>
    public IReadOnlyList<string>? Notes { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Choices? Requests { get; init; }

    public bool? CacheMisses { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Choices? Queues { get; init; }

    public bool? DiscardChanges { get; init; }

    /// <summary>Gets a value indicating whether everything is allowed that the user hasn't denied.</summary>
    internal bool AllowsRest { get; init; }

    public bool Allows(ProposedAction action) => Get(action) ?? AllowsRest;

    /// <summary>Determines whether the user still has to answer an action.</summary>
    public bool IsOpen(ProposedAction action) =>
        !AllowsRest && Get(action) is null && GetChoices(action.Kind)?.ContainsKey(action.Name) != false;

    /// <summary>Determines whether any request or queue can still be open.</summary>
    public bool HasOpen(ActionKind kind) => !AllowsRest && GetChoices(kind)?.ContainsValue(value: null) != false;

    /// <summary>Returns a copy with the answers to a question.</summary>
    /// <param name="question">The question.</param>
    /// <param name="allowed">The indexes of the allowed actions, or null to leave every action unanswered.</param>
    /// <param name="hasRequests">Whether the drill has looked for requests, even if it found none.</param>
    public DrillAnswer With(DrillQuestion question, IReadOnlySet<int>? allowed, bool hasRequests)
    {
        var answer = this with
        {
            Notes = [.. question.Actions.Select(action => action.Heading.Replace(':', '.')).Distinct(), question.Warning],
            Requests = Requests ?? (hasRequests ? None : null),
            Queues = Queues ?? None,
        };
        return question.Actions.Index().Aggregate(answer, (result, one) => result.With(one.Item, allowed?.Contains(one.Index)));
    }

    private DrillAnswer With(ProposedAction action, bool? value) => action.Kind switch
    {
        ActionKind.Request => this with { Requests = Requests!.SetItem(action.Name, value) },
        ActionKind.CacheMisses => this with { CacheMisses = value },
        ActionKind.Queue => this with { Queues = Queues!.SetItem(action.Name, value) },
        _ => this with { DiscardChanges = value },
    };

    private Choices? GetChoices(ActionKind kind) => kind switch
    {
        ActionKind.Request => Requests,
        ActionKind.Queue => Queues,
        _ => null,
    };

    private bool? Get(ProposedAction action) => action.Kind switch
    {
        ActionKind.CacheMisses => CacheMisses,
        ActionKind.DiscardChanges => DiscardChanges,
        _ => GetChoices(action.Kind)?.GetValueOrDefault(action.Name),
    };
}
