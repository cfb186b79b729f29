using System.Collections.Immutable;
using System.Runtime.InteropServices;
using System.Security.Cryptography;

namespace RaftNode.Acl;

/// <summary>Represents the passwords of an ACL user.</summary>
/// <param name="AreWaived">Whether any password is accepted (<c>nopass</c>).</param>
/// <param name="Hashes">The SHA-256 hash of each password, in lowercase hexadecimal.</param>
internal sealed record Passwords(bool AreWaived, ImmutableList<string> Hashes)
{
    public static Passwords None { get; } = new(AreWaived: false, []);

    public static Passwords Waived { get; } = new(AreWaived: true, []);

    /// <summary>Returns the passwords that correspond to a <c>requirepass</c> value. An empty value means <c>nopass</c>.</summary>
    public static Passwords Required(ReadOnlySpan<byte> password) => password.IsEmpty ? Waived : None.With(HashOf(password));

    public static string HashOf(ReadOnlySpan<byte> password) => Convert.ToHexStringLower(SHA256.HashData(password));

    public Passwords With(string hash) => Hashes.Contains(Checked(hash)) ? this : new(AreWaived: false, Hashes.Add(hash));

    public Passwords Without(string hash) => Hashes.Contains(Checked(hash))
        ? this with { Hashes = Hashes.Remove(hash) }
        : throw new RuleException("The password you are trying to remove from the user does not exist");

    public bool Accept(ReadOnlySpan<byte> password)
    {
        var given = HashOf(password);
        return AreWaived || Hashes.Exists(
            hash => CryptographicOperations.FixedTimeEquals(MemoryMarshal.AsBytes(hash.AsSpan()), MemoryMarshal.AsBytes(given.AsSpan())));
    }

    public bool AreSameAs(Passwords other) => AreWaived == other.AreWaived && Hashes.SequenceEqual(other.Hashes, StringComparer.Ordinal);

    private static string Checked(string hash) => hash.Length == 2 * SHA256.HashSizeInBytes && hash.All(char.IsAsciiHexDigitLower)
        ? hash
        : throw new RuleException("The password hash must be exactly 64 characters and contain only lowercase hexadecimal characters");
}
