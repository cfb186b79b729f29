using System.Runtime.InteropServices;
using System.Security.Cryptography;

namespace ApiService.Access;

/// <summary>Represents the secret that callers of a published API must send.</summary>
internal sealed class ApiKey
{
    public const string Header = "X-Api-Key";

    /// <summary>The name of the authentication scheme in responses and in the OpenAPI document.</summary>
    public const string Scheme = "ApiKey";

    /// <summary>The minimum length of a key. Failed attempts aren't throttled, so a short key could be guessed.</summary>
    public const int MinLength = 16;

    private readonly string _value;

    private ApiKey(string value) => _value = value;

    /// <summary>Returns the key without surrounding white space, or null if it's too short or can't be sent in a header.</summary>
    public static ApiKey? Parse(string? text) =>
        text?.Trim() is { Length: >= MinLength } value && !value.AsSpan().ContainsAnyExceptInRange('!', '~') ? new(value) : null;

    public bool Matches(string text) =>
        CryptographicOperations.FixedTimeEquals(MemoryMarshal.AsBytes(text.AsSpan()), MemoryMarshal.AsBytes(_value.AsSpan()));
}
