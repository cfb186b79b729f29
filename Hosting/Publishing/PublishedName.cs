using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace RedisTopologies.Hosting.Publishing;

/// <summary>Names as every target takes them: small letters, digits and hyphens, a letter or digit at both ends (a label of DNS).</summary>
internal static class PublishedName
{
    /// <summary>The limit of DNS.</summary>
    private const int LongestLabel = 63;

    /// <summary>The digits that tell names apart that are equal as far as they fit.</summary>
    private const int DigestDigits = 8;

    /// <summary>A label for any text, such as that of a volume, which has the name of the AppHost in it.</summary>
    public static string Of(string text)
    {
        var label = string.Concat(
            text.Select(character => char.IsAsciiLetterOrDigit(character) ? char.ToLower(character, CultureInfo.InvariantCulture) : '-'))
            .Trim('-');
        return label.Length <= LongestLabel ? label : $"{label[..(LongestLabel - DigestDigits - 1)].TrimEnd('-')}-{DigestOf(text)}";
    }

    /// <summary>A short hash of a text.</summary>
    public static string DigestOf(string text) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)))[..DigestDigits];

    /// <summary>Refuses a name that a target would refuse, or cut.</summary>
    /// <param name="name">The name.</param>
    /// <param name="longest">The limit of the target.</param>
    /// <param name="target">The target, as people know it.</param>
    /// <exception cref="DistributedApplicationException">The name is too long.</exception>
    public static void Demand(string name, int longest, string target)
    {
        if (name.Length > longest)
        {
            throw new DistributedApplicationException(
                $"{name}: {target} takes names of {longest} characters at most, and this has {name.Length}. "
                + "Give the resource a shorter name.");
        }
    }
}
