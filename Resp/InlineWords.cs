using System.Diagnostics.CodeAnalysis;

namespace RedisLib.Resp;

/// <summary>
/// Splits a line into words using the rules of redis-cli, inline commands and redis.conf. Words are separated by whitespace and can be
/// quoted.
/// </summary>
internal static class InlineWords
{
    /// <summary>Splits a line into words.</summary>
    /// <param name="line">The line to split, without its line terminator.</param>
    /// <param name="words">The words, with quotes removed and escape sequences decoded.</param>
    /// <returns><see langword="true"/> on success, or <see langword="false"/> if the quotes are unbalanced.</returns>
    public static bool TrySplit(ReadOnlySpan<byte> line, [NotNullWhen(true)] out IReadOnlyList<byte[]>? words)
    {
        var text = line.ToArray().AsSpan();
        var found = new List<byte[]>();
        var at = 0;
        while (InlineArgument.TryRead(text, ref at, out var segment))
        {
            found.Add(text.Slice(segment.Start, segment.Length).ToArray());
        }

        words = at == text.Length ? found : null;
        return words is not null;
    }
}
