using System.Globalization;

namespace RedisLib;

/// <summary>The limits of a near cache, which keeps values in the application's memory. The setting is <c>Redis:NearCache</c>.</summary>
public sealed record NearCacheOptions
{
    /// <summary>No near cache, also where a part of the application would turn one on by default.</summary>
    public static NearCacheOptions Off { get; } = new() { MaxEntries = 0 };

    /// <summary>The most keys. By default only <see cref="MaxBytes"/> limits them.</summary>
    public int MaxEntries { get; init; } = int.MaxValue;

    /// <summary>The most bytes of keys, values and their bookkeeping. The default of 64 MB fits into a small container.</summary>
    public long MaxBytes { get; init; } = 64 * 1024 * 1024;

    internal bool IsOn => MaxEntries > 0 && MaxBytes > 0;

    /// <summary>Reads a number of entries (<c>10000</c>), a size (<c>64MB</c>) or a truth value.</summary>
    /// <exception cref="RedisConfigurationException">The text is none of them.</exception>
    internal static NearCacheOptions Parse(string text, string setting)
    {
        if (SettingText.Flag(text) is { } isOn)
        {
            return isOn ? new() : Off;
        }

        var digits = text.TakeWhile(char.IsAsciiDigit).Count();
        var isNumber = long.TryParse(text.AsSpan(0, digits), NumberStyles.None, CultureInfo.InvariantCulture, out var number);
        if (isNumber && digits == text.Length && number <= int.MaxValue)
        {
            return new() { MaxEntries = (int)number, MaxBytes = long.MaxValue };
        }

        var unit = BytesOf(text[digits..].TrimStart());
        return isNumber && unit is not null && number <= long.MaxValue / unit
            ? new() { MaxBytes = number * unit.Value }
            : throw new RedisConfigurationException(setting, digits > 0 && (digits == text.Length || unit is not null)
                ? $"'{text}' is too large: write at most {int.MaxValue} entries, or a size that fits in memory (64MB)."
                : $"'{text}' is not a limit: write a number of entries (10000), a size in B, KB, MB or GB (64MB), or off.");
    }

    /// <summary>A bare K or M is no unit: <c>10k</c> may mean entries as well as bytes.</summary>
    private static long? BytesOf(string unit) => unit.ToUpperInvariant() switch
    {
        "B" => 1,
        "KB" or "KI" or "KIB" => 1L << 10,
        "MB" or "MI" or "MIB" => 1L << 20,
        "GB" or "GI" or "GIB" => 1L << 30,
        _ => null,
    };
}
