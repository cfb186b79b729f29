namespace RedisTopologies;

/// <summary>Describes what each affected request waited for, and how to reduce the impact.</summary>
/// <param name="Requests">A sentence for each affected request, starting with the worst.</param>
/// <param name="Fixes">The fix for each app that has one. The app to change can be one that the affected app calls.</param>
internal sealed record ImpactAdvice(IReadOnlyList<string> Requests, IReadOnlyList<AppFix> Fixes)
{
    public static ImpactAdvice None { get; } = new([], []);
}

/// <summary>Describes how to reduce the impact of faults in one app.</summary>
/// <param name="App">The name of the app.</param>
/// <param name="Steps">Sentences that say how to apply the code and what to confirm first. It's empty if there is no code.</param>
/// <param name="Code">The code to paste, or null if no code helps.</param>
/// <param name="Limits">A paragraph for each dependency that the code doesn't fix.</param>
internal sealed record AppFix(string App, IReadOnlyList<string> Steps, string? Code, IReadOnlyList<string> Limits)
{
    /// <summary>
    /// Gets a paragraph for each key prefix that the user must confirm. Each paragraph ends with a blank line and the code to paste.
    /// </summary>
    public IReadOnlyList<string> Candidates { get; init; } = [];

    public bool HasCode => Code is not null || Candidates.Count > 0;

    /// <summary>Gets the steps, the candidates, and the limits, each on one line.</summary>
    public IEnumerable<string> Sentences => [.. Steps, .. Candidates.Select(text => text.Replace("\n\n", " ")), .. Limits];

    public string Text => string.Join(' ', Sentences.Prepend($"In {App}:"));

    /// <summary>Gets the steps with a blank line and the code, if there is any, followed by each candidate and limit.</summary>
    public IEnumerable<string> Paragraphs => (Code is null ? Candidates : Candidates.Prepend($"{string.Join(' ', Steps)}\n\n{Code}"))
        .Concat(Limits).Select(text => $"In {App}: {text}");
}
