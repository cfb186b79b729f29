using System.Globalization;
using RedisTopologies.Hosting.Configuration;

namespace RedisTopologies.Hosting.Runtime;

/// <summary>Finds kept data that the chosen server can not open, before any node starts with it.</summary>
internal static class KeptFormats
{
    /// <summary>An RDB file begins with <c>REDIS0013</c> or <c>VALKEY080</c>.</summary>
    private const int HeadBytes = 9;

    /// <summary>Why the server can not go on with the data and what to do, or null.</summary>
    /// <param name="server">The server that is to run.</param>
    /// <param name="settings">The settings of the topology.</param>
    /// <param name="files">The directories of the nodes; none where the data is in volumes.</param>
    /// <param name="noted">The format that the last run noted for containers, whose files may be out of sight.</param>
    public static string? ProblemOf(ServerRelease server, TopologySettings settings, IEnumerable<string> files, int? noted) =>
        RefusedFormat(server, settings, files, noted) is { } format
            ? $"the kept data has RDB format {format}, which {server} does not open. Run {ServerRelease.NeededFor(format)} (the settings "
                + $"Image, Tag and Executable). To begin without the data, delete {settings.DataDirectory}"
                + (settings.UseDataVolumes ? " and the volumes of the nodes." : ".")
            : null;

    /// <summary>Returns the newest RDB format in the data that the server can't load, or null.</summary>
    /// <inheritdoc cref="ProblemOf" path="/param"/>
    public static int? RefusedFormat(ServerRelease server, TopologySettings settings, IEnumerable<string> files, int? noted)
    {
        // With this setting Valkey tries files of any version.
        var lines = settings.Configuration.Select(line => $"{line.Key} {line.Value}");
        if (lines.Contains("rdb-version-check relaxed", StringComparer.OrdinalIgnoreCase))
        {
            return null;
        }

        var seen = files.SelectMany(FormatsIn).ToArray();
        return (seen.Length > 0 ? seen : [noted]).Where(one => one is { } known && server.Refuses(known)).Max();
    }

    /// <summary>The formats of the bases of a node's append-only file, which is the one that a node starts from.</summary>
    private static int?[] FormatsIn(string node)
    {
        try
        {
            return [.. Directory.EnumerateFiles(Path.Combine(node, "appendonlydir"), "*.base.rdb").Select(FormatOf)];
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // The node is new, or the files belong to the user of its container.
            return [];
        }
    }

    private static int? FormatOf(string path)
    {
        using var file = File.OpenHandle(path, share: FileShare.ReadWrite | FileShare.Delete);
        Span<byte> head = stackalloc byte[HeadBytes];
        var isRdb = RandomAccess.Read(file, head, 0) == HeadBytes && (head.StartsWith("REDIS"u8) || head.StartsWith("VALKEY"u8));
        return isRdb && int.TryParse(head[^3..], NumberStyles.None, CultureInfo.InvariantCulture, out var format) ? format : null;
    }
}
