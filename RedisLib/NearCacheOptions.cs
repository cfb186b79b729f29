using System.Globalization;

namespace RedisLib;

/// <summary>
/// Specifies the size limits of the near cache, which stores values in the app's memory. The configuration key is <c>Redis:NearCache</c>.
/// </summary>
public sealed record NearCacheOptions
{
    /// <summary>Gets options that disable the near cache, even for features that enable it by default.</summary>
    public static NearCacheOptions Off { get; } = new() { MaxEntries = 0 };

    /// <summary>Gets the maximum number of cached keys. By default, the cache is limited only by <see cref="MaxBytes"/>.</summary>
    public int MaxEntries { get; init; } = int.MaxValue;

    /// <summary>Gets the maximum size of the cache in bytes, including keys, values, and overhead. The default is 64 MB.</summary>
    public long MaxBytes { get; init; } = 64 * 1024 * 1024;

    internal bool IsEnabled => MaxEntries > 0 && MaxBytes > 0;

    /// <summary>Parses an entry count (<c>10000</c>), a size (<c>64MB</c>), or a Boolean value.</summary>
    /// <exception cref="RedisConfigurationException">The text is not in one of these formats.</exception>
    internal static NearCacheOptions Parse(string text, string setting)
    {
        if (SettingText.ParseBoolean(text) is { } isOn)
        {
            return isOn ? new() : Off;
        }

        var digits = text.TakeWhile(char.IsAsciiDigit).Count();
        var isNumber = long.TryParse(text.AsSpan(0, digits), NumberStyles.None, CultureInfo.InvariantCulture, out var number);
        if (isNumber && digits == text.Length && number <= int.MaxValue)
        {
            return new() { MaxEntries = (int)number, MaxBytes = long.MaxValue };
        }

        var unit = GetUnitBytes(text[digits..].TrimStart());
        return isNumber && unit is not null && number <= long.MaxValue / unit
            ? new() { MaxBytes = number * unit.Value }
            : throw new RedisConfigurationException(setting, digits > 0 && (digits == text.Length || unit is not null)
                ? $"'{text}' is too large. Specify at most {int.MaxValue} entries, or a size that fits in memory, such as 64MB."
                : $"'{text}' is not a valid limit. Specify a number of entries (10000), a size in B, KB, MB or GB (64MB), or off.");
    }

    /// <summary>
    /// Returns the number of bytes in a size unit, or null if the unit is unknown. A bare K or M is not accepted because <c>10k</c> could
    /// mean either entries or bytes.
    /// </summary>
    private static long? GetUnitBytes(string unit) => unit.ToUpperInvariant() switch
    {
        "B" => 1,
        "KB" or "KI" or "KIB" => 1L << 10,
        "MB" or "MI" or "MIB" => 1L << 20,
        "GB" or "GI" or "GIB" => 1L << 30,
        _ => null,
    };
}
