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
        CheckText(nameof(options.CacheKeyPrefixes), options.CacheKeyPrefixes);
        CheckText(nameof(options.DisposableCaches), options.DisposableCaches);
        CheckText(nameof(options.StateKeyWords), options.StateKeyWords);
        return result.Build();

        void CheckText(string option, IList<string> values)
        {
            if (values.Any(value => string.IsNullOrWhiteSpace(value) || value.EndsWith('*')))
            {
                result.AddError($"{RedisResilienceOptions.SectionName}:{option} can't contain an empty value or a wildcard. "
                    + "Specify literal text, such as the prefix \"product:\" or the cache \"HybridCache\".");
            }
        }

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
