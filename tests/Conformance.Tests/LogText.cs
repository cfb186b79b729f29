using System.Globalization;
using RedisLib.Resp;

namespace Conformance.Tests;

/// <summary>Reads new entries from a server's latest incremental AOF file and formats them as text.</summary>
/// <param name="folder">The AOF directory.</param>
internal sealed class LogText(string folder)
{
    /// <summary>The maximum distance from the request time at which a number is formatted as a relative timestamp.</summary>
    private const long MaxDistanceMilliseconds = 1_000_000_000;

    /// <summary>The tolerance, in seconds, for a server whose cached time is older than the request.</summary>
    private const double ClockAge = 0.1;

    private long _position;

    /// <summary>Returns the commands appended since the last call, separated by semicolons, or <c>-</c> if there are none.</summary>
    /// <param name="sentAt">
    /// The Unix time in milliseconds at which the client sent its request. Timestamps are formatted relative to it.
    /// </param>
    public string ReadNew(long sentAt)
    {
        var path = Directory.GetFiles(folder, "*.incr.aof").Order(StringComparer.Ordinal).Last();
        using var stream = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        stream.Position = _position;
        var bytes = new byte[stream.Length - _position];
        stream.ReadExactly(bytes);
        _position += bytes.Length;
        var requests = new List<string>();
        var reader = new RespLogReader();
        for (var at = 0; reader.TryRead(bytes, at, bytes.Length, out var request, out at);)
        {
            requests.Add(Format(request, sentAt));
        }

        return requests.Count == 0 ? "-" : string.Join("; ", requests);
    }

    private static string Format(RespRequest request, long sentAt) =>
        string.Join(' ', Enumerable.Range(0, request.Count).Select(i => Format(Notation.Format(request[i]), sentAt)));

    /// <summary>Formats a command argument. A timestamp is shown relative to the request time, such as <c>{+100s}</c>.</summary>
    private static string Format(string word, long sentAt)
    {
        if (word.Length == 13 && long.TryParse(word, CultureInfo.InvariantCulture, out var time)
            && Math.Abs(time - sentAt) < MaxDistanceMilliseconds)
        {
            return $"{{{Math.Floor(((time - sentAt) / 1000.0) + ClockAge):+0;-0;+0}s}}";
        }

        return word.Length == 0 || word.Contains(' ', StringComparison.Ordinal) ? $"\"{word}\"" : word;
    }
}
