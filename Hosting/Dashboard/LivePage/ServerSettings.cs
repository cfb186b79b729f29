using System.Globalization;
using RedisLib;
using RedisTopologies.Hosting.Control.Lifecycle;
using RedisTopologies.Hosting.Control.Statistics;
using RedisTopologies.Hosting.Model.Configuration;

namespace RedisTopologies.Hosting.Dashboard.LivePage;

/// <summary>Holds the settings of a node that explain the result of a run. A value is null if the node didn't report it.</summary>
internal sealed record ServerSettings
{
    private const string AppendOnlySetting = "appendonly";
    private const string AppendFsyncSetting = "appendfsync";
    private const string SaveSetting = "save";

    public static RedisCommand Query { get; } = RedisCommand.Create(
        "CONFIG", "GET", AppendOnlySetting, AppendFsyncSetting, SaveSetting, MinReplicas.ReplicasSetting, MinReplicas.MaxLagSetting);

    /// <summary>Gets a value indicating whether the node writes an append-only file, and loads it when it restarts.</summary>
    public bool? HasAppendOnlyFile { get; init; }

    public string? AppendFsync { get; init; }

    /// <summary>Gets a value indicating whether the node saves snapshots periodically.</summary>
    public bool? HasSnapshots { get; init; }

    /// <summary>Gets the value of <c>min-replicas-max-lag</c>, or null unless <c>min-replicas-to-write</c> is in effect.</summary>
    public int? EnforcedMaxLagSeconds { get; init; }

    /// <summary>Parses a node's reply to <see cref="Query"/>, which fails if the <c>CONFIG</c> command is disabled.</summary>
    public static ServerSettings Parse(NodeReply result, TopologySettings declared)
    {
        var values = result.Reply is { } reply ? ReplyFields.ParseMap(reply) : new Dictionary<string, string>();
        int? GetPositive(string setting) =>
            int.TryParse(values.GetValueOrDefault(setting), CultureInfo.InvariantCulture, out var value) && value > 0 ? value : null;

        return new ServerSettings
        {
            HasAppendOnlyFile = DisablesAppendOnlyFile(declared) ? false
                : values.TryGetValue(AppendOnlySetting, out var appendOnly) ? appendOnly == "yes"
                : null,
            AppendFsync = values.GetValueOrDefault(AppendFsyncSetting),
            HasSnapshots = values.TryGetValue(SaveSetting, out var rules) ? rules.Length > 0 : null,

            // A value of 0 for either setting turns the check off.
            EnforcedMaxLagSeconds = GetPositive(MinReplicas.ReplicasSetting) is null ? null : GetPositive(MinReplicas.MaxLagSetting),
        };
    }

    /// <summary>Determines whether the nodes start without an append-only file, even if <c>CONFIG SET</c> has since enabled it.</summary>
    public static bool DisablesAppendOnlyFile(TopologySettings declared) => declared.GetConfigurationValue(AppendOnlySetting) == "no";
}
