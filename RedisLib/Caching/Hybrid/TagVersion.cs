using System.Text;

namespace RedisLib.Caching.Hybrid;

/// <summary>The key of a tag, and the random version that it had at some moment.</summary>
internal readonly record struct TagVersion(string Key, byte[] Version)
{
    /// <summary>Writes <c>key=version&amp;key=version</c>, with the keys escaped as in a URL.</summary>
    public static string Format(TagVersion[] tags) =>
        string.Join('&', tags.Select(tag => $"{Uri.EscapeDataString(tag.Key)}={Encoding.UTF8.GetString(tag.Version)}"));

    /// <summary>Reads the text of <see cref="Format"/>; returns null for any other text.</summary>
    public static TagVersion[]? Parse(string text)
    {
        var pairs = Array.ConvertAll(text.Split('&', StringSplitOptions.RemoveEmptyEntries), pair => pair.Split('='));
        return Array.TrueForAll(pairs, pair => pair.Length == 2)
            ? Array.ConvertAll(pairs, pair => new TagVersion(Uri.UnescapeDataString(pair[0]), Encoding.UTF8.GetBytes(pair[1])))
            : null;
    }
}
