using System.Text;

namespace RedisLib.Caching.Hybrid;

/// <summary>A tag's Redis key and the random version that the tag had when it was read.</summary>
internal readonly record struct TagVersion(string Key, byte[] Version)
{
    /// <summary>Formats tags as <c>key=version&amp;key=version</c>, with URL-encoded keys.</summary>
    public static string Format(TagVersion[] tags) =>
        string.Join('&', tags.Select(tag => $"{Uri.EscapeDataString(tag.Key)}={Encoding.UTF8.GetString(tag.Version)}"));

    /// <summary>Parses the output of <see cref="Format"/>. Returns null if the text is malformed.</summary>
    public static TagVersion[]? Parse(string text)
    {
        var pairs = Array.ConvertAll(text.Split('&', StringSplitOptions.RemoveEmptyEntries), pair => pair.Split('='));
        return Array.TrueForAll(pairs, pair => pair.Length == 2)
            ? Array.ConvertAll(pairs, pair => new TagVersion(Uri.UnescapeDataString(pair[0]), Encoding.UTF8.GetBytes(pair[1])))
            : null;
    }
}
