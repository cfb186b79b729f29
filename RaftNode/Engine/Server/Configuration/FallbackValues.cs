namespace RaftNode.Server.Configuration;

/// <summary>
/// Maps setting values from newer Redis and Valkey versions to the closest supported value. The substitution is logged at startup.
/// </summary>
internal static class FallbackValues
{
    /// <summary>
    /// The keyspace event classes of Redis 8 that aren't supported: overwritten keys, type changes, arrays, and field-level channels.
    /// </summary>
    private const string EventClasses = "ocaSTIV";

    /// <summary>
    /// Returns the closest supported value and an explanation of the difference, or null if the value needs no substitute.
    /// </summary>
    public static (string Value, string Reason)? FindClosest(string setting, string value) => (setting, value.ToLowerInvariant()) switch
    {
        ("maxmemory-policy", "allkeys-lrm" or "volatile-lrm") =>
            (value.Replace("lrm", "lru", StringComparison.OrdinalIgnoreCase), "LRM eviction is not supported"),
        ("rdbcompression", "lzf" or "lz4" or "zstd") => ("yes", "only LZF compression of individual strings is supported"),
        ("notify-keyspace-events", _) when value.Any(EventClasses.Contains) =>
            (string.Concat(value.Except(EventClasses)), $"the event classes {EventClasses} are not supported"),
        _ => null,
    };
}
