namespace RaftNode.Server.Configuration;

/// <summary>
/// The rules of the <c>save</c> setting. Each rule triggers a snapshot after a number of seconds if enough changes were made.
/// </summary>
internal sealed class SaveRules
{
    private List<SaveRule> _rules = [new(3600, 1), new(300, 100), new(60, 10_000)];
    private bool _isConfigured;

    public IReadOnlyList<SaveRule> All => _rules;

    /// <summary>
    /// Gets or sets a value indicating whether the startup configuration is being read. During startup, the first <c>save</c> line replaces
    /// the default rules, later lines add rules, and an empty value clears all rules.
    /// </summary>
    public bool IsStarting { get; set; } = true;

    /// <summary>
    /// Applies the arguments of a <c>save</c> line: pairs of seconds and changes, or a single empty string to clear the rules.
    /// </summary>
    /// <returns><see langword="false"/> if the arguments are invalid.</returns>
    public bool TryApply(IReadOnlyList<string> words)
    {
        var numbers = words is [""] ? [] : words;
        if (numbers.Count % 2 != 0)
        {
            return false;
        }

        var rules = new List<SaveRule>();
        for (var i = 0; i < numbers.Count; i += 2)
        {
            if (!long.TryParse(numbers[i], out var seconds) || seconds < 1 || !int.TryParse(numbers[i + 1], out var changes) || changes < 0)
            {
                return false;
            }

            rules.Add(new SaveRule(seconds, changes));
        }

        _rules = IsStarting && _isConfigured && rules.Count > 0 ? [.. _rules, .. rules] : rules;
        _isConfigured = true;
        return true;
    }

    /// <summary>Formats the rules for CONFIG GET.</summary>
    public override string ToString() => string.Join(' ', _rules.Select(rule => $"{rule.Seconds} {rule.Changes}"));
}

/// <summary>Represents a rule that triggers an automatic snapshot.</summary>
/// <param name="Seconds">The minimum number of seconds since the last snapshot.</param>
/// <param name="Changes">The minimum number of changes since the last snapshot.</param>
internal readonly record struct SaveRule(long Seconds, int Changes);
