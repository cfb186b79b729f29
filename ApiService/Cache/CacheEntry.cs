using System.ComponentModel;

namespace ApiService.Cache;

/// <summary>The request body of a cache write.</summary>
internal sealed record CacheEntry(
    [property: Description(CacheLimits.KeyDescription)] string Key,
    [property: Description("Any text. The whole request body can have up to 32 MiB.")] ReadOnlyMemory<byte>? Value)
{
    /// <summary>Returns the error of each invalid field. Binding leaves a missing field null.</summary>
    public Dictionary<string, string[]> Validate()
    {
        var errors = new Dictionary<string, string[]>(StringComparer.Ordinal);
        if (CacheLimits.ValidateKey(Key) is { } error)
        {
            errors["key"] = [error];
        }

        if (Value is null)
        {
            errors["value"] = ["The value is missing."];
        }

        return errors;
    }
}
