using RedisLib;
using RedisLib.Administration;

namespace NodeAgent.Core.Nodes;

/// <summary>Specifies how a server stores its data.</summary>
internal enum StorageFormat
{
    None,
    Rdb,
    Aof,
}

/// <summary>Makes a server load the files that it has, and converts them if the configuration asks for another format.</summary>
/// <remarks>By itself, Redis reads only the configured format. It would start empty, and then overwrite the other files.</remarks>
internal sealed class Persistence(Node node)
{
    /// <summary>The message with which a cluster node exits if it can't read the file that describes the cluster.</summary>
    public const string DamagedClusterFileMessage = "corrupted cluster config file";

    private const string ReplacedDirectory = "replaced";

    /// <summary>The seconds by which a file's timestamp can be behind. It's rounded, and can come from a file server.</summary>
    private const int TimestampTolerance = 2;

    /// <summary>The messages with which servers exit if they can't read their files.</summary>
    private static readonly string[] DamageMessages =
    [
        "Bad file format", "Unexpected end of file", "Short read", "Wrong signature", "Wrong RDB checksum", "RDB CRC error",
        "Invalid AOF manifest", "Error reading the RDB", "Internal error in RDB", "Unknown command '", "FATAL AOF MANIFEST FILE ERROR",
        "Found an empty AOF manifest", "The append log file", "truncated file is not the last", DamagedClusterFileMessage,
    ];

    private static readonly RedisCommand Info = RedisCommand.Create("INFO", "persistence");

    private bool _hasRequestedFiles;

    /// <summary>Gets the format that the configuration asks for.</summary>
    public StorageFormat Configured { get; } = node.ServerSettings.IsOn("appendonly") ? StorageFormat.Aof
        : node.ServerSettings.Get("save") is null or "" ? StorageFormat.None
        : StorageFormat.Rdb;

    /// <summary>Gets the format of the files that the server loads when it starts.</summary>
    public StorageFormat Found { get; private set; }

    /// <summary>Gets the format in which the server keeps its files up to date. It's the configured one after the conversion.</summary>
    public StorageFormat Current { get; private set; }

    private string Snapshot { get; } = node.ServerSettings.Get("dbfilename") ?? "dump.rdb";

    private string AofDirectory { get; } = node.ServerSettings.Get("appenddirname") ?? "appendonlydir";

    /// <summary>Gets the prefix of the files in <see cref="AofDirectory"/>. Before Redis 7, it's the name of the only file.</summary>
    private string AofName { get; } = node.ServerSettings.Get("appendfilename") ?? "appendonly.aof";

    private string Manifest => $"{AofDirectory}/{AofName}.manifest";

    private IDataDirectory Files => node.Host.Files;

    /// <summary>Returns whether a server exited because it couldn't read its files.</summary>
    public static bool IsDamaged(ServerExit exit) =>
        exit.Code != 0 && DamageMessages.Any(message => exit.Output.Contains(message, StringComparison.Ordinal));

    /// <summary>Finds the files that have the data, and returns the settings that make the server load them.</summary>
    /// <param name="recorded">The format that the server last used, or null if that isn't known.</param>
    public async Task<IReadOnlyList<string>> PrepareAsync(StorageFormat? recorded)
    {
        var (aof, rdb) = (GetAofTime(), Files.GetWriteTime(Snapshot));
        var isAofCurrent = recorded switch
        {
            StorageFormat.Aof => true,
            StorageFormat.Rdb => rdb is null,
            StorageFormat.None => Configured == StorageFormat.Aof,
            _ => Configured == StorageFormat.Aof || rdb is null || aof >= rdb,
        };
        if (recorded is null && aof is not null && !isAofCurrent && !await MoveAofAsync(ReplacedDirectory))
        {
            // Without a record, turning the AOF on again later would load this outdated one.
            throw new StartException($"failed to move the AOF to {node.GetPath(ReplacedDirectory)}. Check the volume's permissions.");
        }

        Found = aof is not null && isAofCurrent ? StorageFormat.Aof : rdb is null ? StorageFormat.None : StorageFormat.Rdb;
        var needsConversion = Found != StorageFormat.None && (Found == StorageFormat.Aof) != (Configured == StorageFormat.Aof);
        Current = needsConversion ? Found : Configured;
        if (needsConversion)
        {
            node.Host.Log($"loading the {(Found == StorageFormat.Aof ? "AOF" : "snapshot")}, and then applying the persistence settings");
        }

        return needsConversion ? [$"appendonly {(Found == StorageFormat.Aof ? "yes" : "no")}"] : [];
    }

    /// <summary>Takes a step of the conversion after the server has loaded its data. Returns true once nothing is left to do.</summary>
    public async Task<bool> ConvertAsync()
    {
        if (Current == Configured)
        {
            return true;
        }

        if (!_hasRequestedFiles)
        {
            _hasRequestedFiles = Configured == StorageFormat.None
                || await node.RunAsync(Configured == StorageFormat.Aof ? SetAppendOnly("yes") : RedisCommand.Create("BGSAVE"));
            return false;
        }

        if (await node.QueryAsync(Info) is not { } reply || InfoReply.Parse(reply.AsString()) is var info && IsWritingFiles(info))
        {
            return false;
        }

        var status = Configured == StorageFormat.Aof ? "aof_last_bgrewrite_status" : "rdb_last_bgsave_status";
        _hasRequestedFiles = info.GetValueOrDefault(status) == "ok";
        if (_hasRequestedFiles && (Configured == StorageFormat.Aof || await TurnOffAofAsync()))
        {
            Current = Configured;
        }

        return Current == Configured;
    }

    /// <summary>Flushes the AOF to the disk, if the server does that only once a second. Returns false on failure.</summary>
    /// <remarks>With <c>appendfsync no</c>, the user has chosen not to wait for the disk, and a flush could take long.</remarks>
    public async Task<bool> FlushAsync() =>
        Current != StorageFormat.Aof || node.ServerSettings.Get("appendfsync")?.ToLowerInvariant() is "always" or "no"
        || await Files.FlushAsync(AofDirectory, AofName);

    /// <summary>Returns the total size of the base and incremental files in the AOF's manifest, or 0 if it's unknown.</summary>
    public long MeasureAof()
    {
        long Measure(string line) =>
            line.Split(' ') is ["file", var name, "seq", _, "type", "b" or "i", ..] ? Files.GetSize($"{AofDirectory}/{name}") : 0;
        try
        {
            return Current == StorageFormat.Aof ? (Files.Read(Manifest) ?? "").Split('\n').Sum(Measure) : 0;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // A failing disk can be the reason why the server exited, and the agent must still reply so that a replica can take over.
            return 0;
        }
    }

    public bool HasSnapshotSince(DateTimeOffset time) => Files.GetWriteTime(Snapshot) >= time.ToUnixTimeSeconds() - TimestampTolerance;

    /// <summary>Moves the server's files into a directory, replacing its earlier contents. Returns false on failure.</summary>
    public async Task<bool> SetAsideAsync(string directory) =>
        await MoveAofAsync(directory) && await Files.MoveAsync(Snapshot, $"{directory}/{Snapshot}");

    private static RedisCommand SetAppendOnly(string value) => RedisCommand.Create("CONFIG", "SET", "appendonly", value);

    public static bool IsWritingFiles(IReadOnlyDictionary<string, string> info) =>
        info.GetNumber("rdb_bgsave_in_progress") + info.GetNumber("aof_rewrite_in_progress") + info.GetNumber("aof_rewrite_scheduled") > 0;

    /// <summary>Stops appending, and moves the AOF away, so that turning it on again doesn't bring back outdated data.</summary>
    private async Task<bool> TurnOffAofAsync() =>
        await node.RunAsync(SetAppendOnly("no")) && await MoveAofAsync(ReplacedDirectory);

    private async Task<bool> MoveAofAsync(string directory) =>
        (GetAofTime() is null && Files.GetWriteTime(Snapshot) is null || await Files.DeleteAsync(directory))
        && await Files.MoveAsync(AofDirectory, $"{directory}/{AofDirectory}")
        && await Files.MoveAsync(AofName, $"{directory}/{AofName}");

    private long? GetAofTime() => Files.GetWriteTime(Manifest) is null
        ? Files.GetWriteTime(AofName)
        : Files.List(AofDirectory).Max(file => Files.GetWriteTime($"{AofDirectory}/{file}"));
}
