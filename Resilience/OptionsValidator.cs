using Microsoft.Extensions.Options;

namespace RedisTopologies.Resilience;

/// <summary>Rejects invalid options at startup. The upper limits also catch a duration such as "300", which .NET reads as days.</summary>
internal sealed class OptionsValidator : IValidateOptions<RedisResilienceOptions>
{
    public ValidateOptionsResult Validate(string? name, RedisResilienceOptions options)
    {
        var result = new ValidateOptionsResultBuilder();
        CheckRange(nameof(options.CacheTimeout), options.CacheTimeout, TimeSpan.FromMilliseconds(10), TimeSpan.FromMinutes(1));
        CheckRange(nameof(options.SilenceTimeout), options.SilenceTimeout, TimeSpan.FromSeconds(1), TimeSpan.FromHours(1));
        CheckRange(nameof(options.MaxEntryLifetime), options.MaxEntryLifetime, TimeSpan.FromSeconds(1), TimeSpan.MaxValue);
        CheckRange(nameof(options.MaxPendingInvalidations), options.MaxPendingInvalidations, 2, 10_000_000);
        if (options.CacheKeyPrefixes.Any(prefix => string.IsNullOrWhiteSpace(prefix) || prefix.EndsWith('*')))
        {
            result.AddError($"{RedisResilienceOptions.SectionName}:{nameof(options.CacheKeyPrefixes)} can't contain an empty prefix or a "
                + "wildcard. Specify the text that the keys start with, such as \"product:\".");
        }

        return result.Build();

        void CheckRange<T>(string option, T value, T minimum, T maximum)
            where T : IComparable<T>
        {
            if (value.CompareTo(minimum) < 0 || value.CompareTo(maximum) > 0)
            {
                result.AddError($"{RedisResilienceOptions.SectionName}:{option} must be between {minimum} and {maximum}, but is {value}.");
            }
        }
    }
}
