using System.Text;

namespace ApiService.Cache;

/// <summary>Defines the size limits for cache keys and values.</summary>
internal static class CacheLimits
{
    /// <summary>The description of the key length limit shown in the OpenAPI document.</summary>
    public const string KeyDescription = "1 to 1,024 bytes of UTF-8.";

    /// <summary>
    /// The maximum key length, in bytes. A key of this length fits in Kestrel's 8 KB request line even when fully percent-encoded, so any
    /// key that can be written can also be read.
    /// </summary>
    public const int MaxKeyBytes = 1024;

    /// <summary>The maximum value length, in bytes. This matches the Redis string limit (<c>proto-max-bulk-len</c>).</summary>
    public const int MaxValueBytes = 512 * 1024 * 1024;

    /// <summary>
    /// The maximum request body size, in bytes. It allows for a maximum-length value in which every byte is a two-character escape
    /// (<c>\n</c>, <c>\"</c>), plus the key and the property names.
    /// </summary>
    /// <remarks>
    /// This limit bounds the memory used by one request. A value with many six-character escapes can reach it before reaching
    /// <see cref="MaxValueBytes"/>.
    /// </remarks>
    public const int MaxBodyBytes = (2 * MaxValueBytes) + (64 * 1024);

    public const string ValueTooLong = "The value is longer than 512 MB, the maximum size of a Redis string.";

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
