using System.Collections.Frozen;
using RedisLib;
using RedisLib.Resp;

namespace RedisTopologies.Hosting.Control.Telemetry.Metrics;

/// <summary>Finds the new entries in a node's slow log. It returns only command names and durations, and never arguments.</summary>
internal sealed class SlowCommands
{
    /// <summary>The maximum number of entries that one poll reads. Older entries are skipped.</summary>
    private const int MaxEntries = 16;

    /// <summary>The commands of health checks, polling and replication. They are slow whenever the machine is busy.</summary>
    private static readonly FrozenSet<string> Monitoring =
    [
        "auth", "client", "cluster", "config", "echo", "hello", "info", "ping", "psync", "replconf", "role", "sentinel", "slowlog",
    ];

    private (string? RunId, long Id) _last;

    public static RedisCommand Query { get; } = RedisCommand.Create("SLOWLOG", "GET", MaxEntries);

    /// <summary>Returns the entries that weren't in an earlier reply, oldest first.</summary>
    /// <param name="reply">The reply to <see cref="Query"/>.</param>
    /// <param name="info">The fields of the node's <c>INFO</c> reply, including its command statistics.</param>
    public IReadOnlyList<(string Command, TimeSpan Duration)> Read(RespValue reply, IReadOnlyDictionary<string, string> info)
    {
        var runId = info.GetValueOrDefault("run_id");
        var known = runId == _last.RunId ? _last.Id : -1;
        var entries = reply.AsArray().Select(entry => entry.AsArray()).Where(entry => entry[0].AsInt64() > known).Reverse().ToList();
        _last = (runId, entries is [.., var newest] ? newest[0].AsInt64() : known);

        // Report only commands that appear in the command statistics, so that the secret name of a renamed command isn't logged.
        return
        [
            .. from entry in entries
               let name = entry[3].AsArray()[0].AsString().ToLowerInvariant()
               where !IsMonitoring(name) && info.Keys.Any(field => field.Split('|')[0] == $"cmdstat_{name}")
               select (name.ToUpperInvariant(), TimeSpan.FromMicroseconds(entry[2].AsInt64())),
        ];
    }

    /// <summary>Returns whether a command is internal. Of RaftNode's commands, only <c>RAFT.ONCE</c> carries a write.</summary>
    private static bool IsMonitoring(string name) =>
        Monitoring.Contains(name) || (name.StartsWith("raft.", StringComparison.Ordinal) && name != "raft.once");
}
