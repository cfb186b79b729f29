using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace RedisLib.Rejections;

/// <summary>
/// Tracks the cache and lock commands that Redis currently rejects on a connection, for example because of an ACL rule. Caches suppress
/// many of these errors, so they are logged here and reported by the health check.
/// </summary>
internal sealed partial class RejectedCommands(string topology, TimeProvider clock, ILogger logger)
{
    /// <summary>
    /// The time for which a rejection is reported, unless the operation succeeds sooner. It is long enough to span several health checks.
    /// </summary>
    private static readonly TimeSpan ReportDuration = TimeSpan.FromMinutes(1);

    /// <summary>
    /// The latest rejection for each feature and operation. The size is bounded because each feature has a fixed set of operations.
    /// </summary>
    private readonly ConcurrentDictionary<(string Feature, string Operation), (string Text, long Timestamp)> _rejections = new();

    public bool IsEmpty => _rejections.IsEmpty;

    /// <summary>Records a rejection and logs it, unless the same operation was rejected recently.</summary>
    public void Add(string feature, string operation, string commands, RedisServerException error)
    {
        var hint = IsDenied(error) ? " Grant the Redis user access to these commands and their keys." : "";
        var text = $"{feature} can't run {commands}: {error.Message.TrimEnd('.')}.{hint}";
        var isNew = !_rejections.TryGetValue((feature, operation), out var last) || !IsRecent(last.Timestamp);
        _rejections[(feature, operation)] = (text, clock.GetTimestamp());
        if (isNew)
        {
            LogRejected(logger, topology, text);
        }
    }

    public void Remove(string feature, string operation) => _rejections.TryRemove((feature, operation), out _);

    /// <summary>Removes expired rejections and returns a description of each remaining one.</summary>
    public IReadOnlyList<string> Describe()
    {
        foreach (var outdated in _rejections.Where(pair => !IsRecent(pair.Value.Timestamp)))
        {
            _rejections.TryRemove(outdated);
        }

        return [.. _rejections.Values.Select(rejection => rejection.Text).Distinct().Order(StringComparer.Ordinal)];
    }

    private static bool IsDenied(RedisServerException error) => error.Code == "NOPERM";

    [LoggerMessage(460, LogLevel.Warning, "{Topology}: {Rejection}")]
    private static partial void LogRejected(ILogger logger, string topology, string rejection);

    private bool IsRecent(long timestamp) => clock.GetElapsedTime(timestamp) < ReportDuration;
}
