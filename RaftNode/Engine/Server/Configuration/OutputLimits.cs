namespace RaftNode.Server.Configuration;

/// <summary>The output buffer limits for one client class, as set by <c>client-output-buffer-limit</c>.</summary>
/// <param name="HardBytes">The size above which a client is disconnected immediately, or 0 for no limit.</param>
/// <param name="SoftBytes">The size above which a client is disconnected after a delay, or 0 for no limit.</param>
/// <param name="SoftSeconds">The number of seconds for which a client can exceed <paramref name="SoftBytes"/>.</param>
internal readonly record struct OutputLimit(long HardBytes, long SoftBytes, long SoftSeconds)
{
    public bool IsOverHard(long bytes) => HardBytes > 0 && bytes > HardBytes;

    public bool IsOverSoft(long bytes) => SoftBytes > 0 && bytes > SoftBytes;
}

/// <summary>
/// The output buffer limits for all client classes. See https://redis.io/docs/latest/develop/reference/clients/#output-buffer-limits.
/// </summary>
internal sealed class OutputLimits
{
    private static readonly string[] Names = ["normal", "slave", "pubsub"];

    private readonly OutputLimit[] _limits = [default, new(256L << 20, 64L << 20, 60), new(32L << 20, 8L << 20, 60)];

    public OutputLimit this[ClientClass kind] => _limits[(int)kind];

    /// <summary>Sets the limits of the specified client classes and leaves the other classes unchanged.</summary>
    public void Set(IReadOnlyList<(ClientClass Class, OutputLimit Limit)> limits)
    {
        foreach (var (kind, limit) in limits)
        {
            _limits[(int)kind] = limit;
        }
    }

    /// <summary>
    /// Returns the client class with the specified name, or null if the name is unknown. <c>replica</c> is an alias of <c>slave</c>.
    /// </summary>
    public static ClientClass? ParseClass(string name)
    {
        var index = Array.FindIndex(Names, known => known.Equals(name, StringComparison.OrdinalIgnoreCase));
        return index >= 0 ? (ClientClass)index : name.Equals("replica", StringComparison.OrdinalIgnoreCase) ? ClientClass.Replica : null;
    }

    /// <summary>Formats the limits for CONFIG GET.</summary>
    public override string ToString() =>
        string.Join(' ', Names.Zip(_limits, static (name, limit) => $"{name} {limit.HardBytes} {limit.SoftBytes} {limit.SoftSeconds}"));
}
