using System.Collections.Immutable;
using System.Runtime.InteropServices;
using System.Security.Cryptography;

namespace RaftNode.Acl;

/// <summary>Represents the passwords of an ACL user.</summary>
/// <param name="IsNoPass">Whether any password is accepted (<c>nopass</c>).</param>
/// <param name="Hashes">The SHA-256 hash of each password, in lowercase hexadecimal.</param>
internal sealed record Passwords(bool IsNoPass, ImmutableList<string> Hashes)
{
    public static Passwords None { get; } = new(IsNoPass: false, []);

    public static Passwords NoPass { get; } = new(IsNoPass: true, []);

    /// <summary>Returns the passwords that correspond to a <c>requirepass</c> value. An empty value means <c>nopass</c>.</summary>
    public static Passwords FromRequirePass(ReadOnlySpan<byte> password) => password.IsEmpty ? NoPass : None.With(ComputeHash(password));

    public static string ComputeHash(ReadOnlySpan<byte> password) => Convert.ToHexStringLower(SHA256.HashData(password));

    public Passwords With(string hash) => Hashes.Contains(ValidateHash(hash)) ? this : new(IsNoPass: false, Hashes.Add(hash));

    public Passwords Without(string hash) => Hashes.Contains(ValidateHash(hash))
        ? this with { Hashes = Hashes.Remove(hash) }
        : throw new RuleException("The password you are trying to remove from the user does not exist");

    public bool Verify(ReadOnlySpan<byte> password)
    {
        var given = ComputeHash(password);
        return IsNoPass || Hashes.Exists(
            hash => CryptographicOperations.FixedTimeEquals(MemoryMarshal.AsBytes(hash.AsSpan()), MemoryMarshal.AsBytes(given.AsSpan())));
    }

    public bool IsSameAs(Passwords other) => IsNoPass == other.IsNoPass && Hashes.SequenceEqual(other.Hashes, StringComparer.Ordinal);

    private static string ValidateHash(string hash) => hash.Length == 2 * SHA256.HashSizeInBytes && hash.All(char.IsAsciiHexDigitLower)
        ? hash
        : throw new RuleException("The password hash must be exactly 64 characters and contain only lowercase hexadecimal characters");
}
