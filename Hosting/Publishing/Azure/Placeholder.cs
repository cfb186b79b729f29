namespace RedisTopologies.Hosting.Publishing.Azure;

/// <summary>Defines the value that azd generates for a parameter to tell a Bicep file that the user hasn't set it.</summary>
/// <remarks>
/// An empty default can't do this. azd saves a default in the azd environment, where it hides a shell variable, and it writes the value of
/// such a parameter to a deployment output as plain text.
/// </remarks>
internal static class Placeholder
{
    /// <summary>The length of a placeholder, which has only lowercase letters and digits. No common key format has this length.</summary>
    public const int Length = 131;

    public static GenerateParameterDefault CreateDefault() => new() { MinLength = Length, Upper = false, Special = false };

    public static bool IsMatch(string value) => value.Length == Length && !value.Any(char.IsUpper);
}
