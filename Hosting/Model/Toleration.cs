namespace RedisTopologies.Hosting.Model;

/// <summary>Represents a taint that a pod tolerates.</summary>
/// <param name="Key">The taint's key.</param>
/// <param name="Value">The taint's value, or null to tolerate any value.</param>
/// <param name="Effect">The taint's effect, or null to tolerate any effect.</param>
internal sealed record Toleration(string Key, string? Value, string? Effect)
{
    /// <summary>Splits a toleration in the format <c>key[=value][:effect]</c> into its parts, without validating them.</summary>
    public static Toleration Parse(string text)
    {
        var taint = text.Split(':', 2);
        var label = taint[0].Split('=', 2);
        return new(label[0], label.ElementAtOrDefault(1), taint.ElementAtOrDefault(1));
    }
}
