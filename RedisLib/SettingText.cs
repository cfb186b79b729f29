namespace RedisLib;

/// <summary>
/// The text of settings as people have it: files of environment variables leave quotes, blanks and the line ends of Windows around a value.
/// </summary>
public static class SettingText
{
    /// <summary>The value itself; null when there is none.</summary>
    /// <param name="value">
    /// The value as the configuration has it. A password is not to be given: its blanks and quotes may be meant.
    /// </param>
    public static string? Clean(string? value) => value?.Trim() switch
    {
        ['"', .. var quoted, '"'] => quoted.Trim(),
        ['\'', .. var quoted, '\''] => quoted.Trim(),
        var text => text,
    };

    /// <summary>Reads a truth value in any of its usual words; null when it is none.</summary>
    internal static bool? Flag(string? value) => value?.ToUpperInvariant() switch
    {
        "TRUE" or "YES" or "ON" or "1" => true,
        "FALSE" or "NO" or "OFF" or "0" => false,
        _ => null,
    };
}
