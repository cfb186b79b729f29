namespace RedisLib;

/// <summary>Normalizes configuration values. Values from environment files often include quotes, spaces, or Windows line endings.</summary>
public static class SettingText
{
    /// <summary>Removes surrounding white space and one pair of enclosing quotes from a configuration value.</summary>
    /// <param name="value">The raw value. Don't pass a password, because its spaces and quotes may be significant.</param>
    /// <returns>The trimmed value, or <see langword="null"/> if <paramref name="value"/> is <see langword="null"/>.</returns>
    public static string? Clean(string? value) => value?.Trim() switch
    {
        ['"', .. var quoted, '"'] => quoted.Trim(),
        ['\'', .. var quoted, '\''] => quoted.Trim(),
        var text => text,
    };

    /// <summary>Parses a Boolean setting (true/false, yes/no, on/off, or 1/0). Returns null if the value is not recognized.</summary>
    internal static bool? ParseBoolean(string? value) => value?.ToUpperInvariant() switch
    {
        "TRUE" or "YES" or "ON" or "1" => true,
        "FALSE" or "NO" or "OFF" or "0" => false,
        _ => null,
    };
}
