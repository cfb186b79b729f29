namespace RaftNode.Server.Configuration;

/// <summary>Values that newer servers have added to settings. At the start the nearest value counts, and the log says so.</summary>
internal static class NewerValues
{
    /// <summary>The classes of events of Redis 8: overwritten keys, changed types, arrays, and the channels for fields.</summary>
    private const string EventClasses = "ocaSTIV";

    /// <summary>The nearest value that this server has, and the difference; null for any other value.</summary>
    public static (string Value, string Reason)? NearestTo(string setting, string value) => (setting, value.ToLowerInvariant()) switch
    {
        ("maxmemory-policy", "allkeys-lrm" or "volatile-lrm") =>
            (value.Replace("lrm", "lru", StringComparison.OrdinalIgnoreCase), "a read counts as a use of a key here"),
        ("rdbcompression", "lzf" or "lz4" or "zstd") => ("yes", "strings are compressed one by one with LZF"),
        ("notify-keyspace-events", _) when value.Any(EventClasses.Contains) =>
            (string.Concat(value.Except(EventClasses)), $"there are no events of the classes {EventClasses}"),
        _ => null,
    };
}
