using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace RedisTopologies.Hosting.Publishing;

/// <summary>
/// Creates and validates names that all publishing targets accept. A valid name is a DNS label: lowercase letters, digits and hyphens,
/// starting and ending with a letter or digit.
/// </summary>
internal static class PublishedName
{
    /// <summary>The maximum length of a DNS label.</summary>
    private const int MaxLabelLength = 63;

    /// <summary>The number of hexadecimal digits in the hash suffix that keeps truncated names unique.</summary>
    private const int HashLength = 8;

    /// <summary>
    /// Converts arbitrary text, such as a volume name, to a DNS label. A name that is too long is truncated and given a hash suffix.
    /// </summary>
    public static string Normalize(string text)
    {
        var label = string.Concat(
            text.Select(character => char.IsAsciiLetterOrDigit(character) ? char.ToLower(character, CultureInfo.InvariantCulture) : '-'))
            .Trim('-');
        return label.Length <= MaxLabelLength ? label : $"{label[..(MaxLabelLength - HashLength - 1)].TrimEnd('-')}-{GetHash(text)}";
    }

    /// <summary>Returns a short hexadecimal hash of the specified text.</summary>
    public static string GetHash(string text) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)))[..HashLength];

    /// <summary>Throws if a name is too long for the publishing target.</summary>
    /// <param name="name">The name to check.</param>
    /// <param name="maxLength">The maximum length that the target allows.</param>
    /// <param name="target">The display name of the target, for the error message.</param>
    /// <exception cref="DistributedApplicationException">The name is too long.</exception>
    public static void ValidateLength(string name, int maxLength, string target)
    {
        if (name.Length > maxLength)
        {
            throw new DistributedApplicationException(
                $"{name}: the name is {name.Length} characters long, but {target} allows at most {maxLength}. "
                + "Give the resource a shorter name.");
        }
    }
}
