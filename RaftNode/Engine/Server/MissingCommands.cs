namespace RaftNode.Server;

/// <summary>
/// Lists the commands and options of Redis 8.8 and Valkey 9.1 that this server doesn't support, for <see cref="CommandDocument"/>. A
/// conformance test compares the list with the command definitions recorded from those servers.
/// </summary>
internal static class MissingCommands
{
    /// <summary>
    /// Gets the unsupported commands by area. A command name includes its subcommands, and a trailing <c>*</c> is a wildcard.
    /// </summary>
    public static IReadOnlyList<(string Area, string[] Names)> All { get; } =
    [
        ("Modules, such as JSON, search and time series", ["MODULE"]),
        ("Vector sets", ["V*"]),
        ("Arrays", ["AR*"]),
        ("Diagnostics", ["HOTKEYS", "COMMANDLOG", "SCRIPT DEBUG"]),
        (
            "Cluster administration and slot migration",
            [
                "ASKING", "RESTORE-ASKING", "TRIMSLOTS", "CLUSTERSCAN", "CLUSTER ADDSLOTS*", "CLUSTER BUMPEPOCH",
                "CLUSTER CANCELSLOTMIGRATIONS", "CLUSTER COUNT-FAILURE-REPORTS", "CLUSTER DELSLOTS*", "CLUSTER FAILOVER",
                "CLUSTER FLUSHSLOT*", "CLUSTER FORGET", "CLUSTER GETSLOTMIGRATIONS", "CLUSTER LINKS", "CLUSTER MEET",
                "CLUSTER MIGRATESLOTS", "CLUSTER MIGRATION", "CLUSTER MYSHARDID", "CLUSTER REPLICATE", "CLUSTER RESET",
                "CLUSTER SAVECONFIG", "CLUSTER SET-CONFIG-EPOCH", "CLUSTER SETSLOT", "CLUSTER SLOT-STATS", "CLUSTER SYNCSLOTS",
            ]),
        (
            "Valkey only",
            [
                "BGSAVE CANCEL", "CLIENT IMPORT-SOURCE", "GEOSEARCH BYPOLYGON", "GEOSEARCHSTORE BYPOLYGON", "SHUTDOWN FAILOVER",
                "SHUTDOWN SAFE",
            ]),
    ];
}
