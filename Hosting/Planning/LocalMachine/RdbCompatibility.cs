using System.Globalization;
using RedisTopologies.Hosting.Model.Configuration;

namespace RedisTopologies.Hosting.Planning.LocalMachine;

/// <summary>Detects persisted data whose RDB version the selected server can't load, before any node starts.</summary>
internal static class RdbCompatibility
{
    /// <summary>The length of the RDB file header, such as <c>REDIS0013</c> or <c>VALKEY080</c>, in bytes.</summary>
    private const int HeaderLength = 9;

    /// <summary>Returns an error message if the server can't load the persisted data; otherwise, null.</summary>
    /// <param name="server">The server version that will run.</param>
    /// <param name="settings">The settings of the topology.</param>
    /// <param name="files">The AOF directories of the nodes. Empty if the data is stored in volumes.</param>
    /// <param name="recorded">The RDB version that the previous run recorded for containers, whose files may be inaccessible.</param>
    public static string? Validate(ServerRelease server, TopologySettings settings, IEnumerable<string> files, int? recorded) =>
        FindUnsupportedFormat(server, settings, files, recorded) is { } format
            ? $"the persisted data has RDB format {format}, which {server} can't load. "
                + $"Use {ServerRelease.DescribeRequiredVersion(format)} (see the "
                + $"Image, Tag and Executable settings). To start without the data, delete {settings.DataDirectory}"
                + (settings.UseDataVolumes ? " and the volumes of the nodes." : ".")
            : null;

    /// <summary>Returns the highest RDB version in the data that the server can't load, or null if it can load all of the data.</summary>
    /// <inheritdoc cref="Validate" path="/param"/>
    public static int? FindUnsupportedFormat(ServerRelease server, TopologySettings settings, IEnumerable<string> files, int? recorded)
    {
        // With this setting, Valkey attempts to load RDB files of any version.
        var lines = settings.Configuration.Select(line => $"{line.Key} {line.Value}");
        if (lines.Contains("rdb-version-check relaxed", StringComparer.OrdinalIgnoreCase))
        {
            return null;
        }

        var seen = files.SelectMany(ReadFormats).ToArray();
        return (seen.Length > 0 ? seen : [recorded]).Where(one => one is { } known && server.Rejects(known)).Max();
    }

    /// <summary>
    /// Returns the RDB versions of the AOF base files in a directory. These are the files that the node loads at startup.
    /// </summary>
    private static int?[] ReadFormats(string directory)
    {
        try
        {
            return [.. Directory.EnumerateFiles(directory, "*.base.rdb").Select(ReadFormat)];
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // The node has no data yet, or its files are owned by the container's user.
            return [];
        }
    }

    private static int? ReadFormat(string path)
    {
        using var file = File.OpenHandle(path, share: FileShare.ReadWrite | FileShare.Delete);
        Span<byte> head = stackalloc byte[HeaderLength];
        var isRdb = RandomAccess.Read(file, head, 0) == HeaderLength && (head.StartsWith("REDIS"u8) || head.StartsWith("VALKEY"u8));
        return isRdb && int.TryParse(head[^3..], NumberStyles.None, CultureInfo.InvariantCulture, out var format) ? format : null;
    }
}
