namespace RaftNode.Server.Features.Clients;

/// <summary>Validates the connection names that clients set with CLIENT SETNAME or HELLO.</summary>
internal static class ClientNames
{
    /// <summary>The note that documents how the commands that set a client name differ from Redis.</summary>
    public const string Difference = "Client names are limited to 1024 bytes.";

    /// <summary>
    /// The maximum length of a client name, in bytes. CLIENT LIST and log messages include client names, so unlimited names could exhaust
    /// memory.
    /// </summary>
    public const int MaxBytes = 1024;

    private static ReadOnlySpan<byte> Invalid => "ERR Client names cannot contain spaces, newlines or special characters."u8;

    private static ReadOnlySpan<byte> TooLong => "ERR Client names cannot be longer than 1024 bytes."u8;

    /// <summary>
    /// Returns the error reply for an invalid client name, or an empty span if the name is valid. A valid name can be empty and contains
    /// only printable ASCII characters other than space, so that CLIENT LIST output can be parsed.
    /// </summary>
    public static ReadOnlySpan<byte> Validate(ReadOnlySpan<byte> name) =>
        name.IndexOfAnyExceptInRange((byte)'!', (byte)'~') >= 0 ? Invalid : name.Length > MaxBytes ? TooLong : default;
}
