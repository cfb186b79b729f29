using System.Text;

namespace ApiService.Cache;

/// <summary>Defines the size limits for cache keys and request bodies.</summary>
internal static class CacheLimits
{
    /// <summary>The description of the key length limit shown in the OpenAPI document.</summary>
    public const string KeyDescription = "1 to 1,024 bytes of UTF-8.";

    /// <summary>
    /// The maximum key length, in bytes. A key of this length fits in Kestrel's 8 KB request line even when fully percent-encoded, so any
    /// key that can be written can also be read.
    /// </summary>
    public const int MaxKeyBytes = 1024;

    /// <summary>The maximum size of a request body, in bytes. Binding holds several copies of a body in memory.</summary>
    public const int MaxBodyBytes = 32 * 1024 * 1024;

    /// <summary>Validates a key and returns an error message, or <see langword="null"/> if the key is valid.</summary>
    public static string? ValidateKey(string? key) => key switch
    {
        null => "The key is missing.",
        "" => "The key is empty.",
        _ when key.Length > MaxKeyBytes || Encoding.UTF8.GetByteCount(key) > MaxKeyBytes =>
            $"The key is longer than {MaxKeyBytes} bytes of UTF-8.",
        _ => null,
    };
}
