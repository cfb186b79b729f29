using RedisTopologies.Hosting.Model.Configuration;
using RedisTopologies.Hosting.Planning;
using RedisTopologies.Hosting.Planning.Files;
using RedisTopologies.Hosting.Planning.LocalMachine;

namespace RedisTopologies.Hosting.Topologies.Registration.Handles;

/// <summary>Stores the data files of an <c>AddRedis</c> resource in the first node of a topology, and records the import.</summary>
/// <param name="plan">The plan of the topology.</param>
/// <param name="image">The image that is used to access the node's volume.</param>
/// <param name="createError">Creates the exception for data that can't be imported, given the reason.</param>
internal sealed class ImportTarget(TopologyPlan plan, ContainerImage image, Func<string, DistributedApplicationException> createError)
{
    /// <summary>The name of the file that records which source files were imported. Its first line contains the format version.</summary>
    private const string RecordFile = "imported-from-addredis";
    public const string RecordHeader = "version 1\n";

    /// <summary>The shell patterns that match a server's data files.</summary>
    public const string Patterns = $"{Snapshot} {LegacyAof} {AofDirectory}/*";

    public const string Snapshot = "dump.rdb";
    private const string LegacyAof = "appendonly.aof";
    private const string AofDirectory = "appendonlydir";

    private string RecordPath => Path.Combine(plan.Directory.Path, RecordFile);

    /// <summary>
    /// Gets a value indicating whether the source server ran with <c>--appendonly yes</c> and therefore loaded the AOF instead of the RDB
    /// snapshot.
    /// </summary>
    private bool IsAofEnabled => GetSetting("appendonly") == "yes";

    private string FirstNodeDirectory => plan.Directory.GetNodePath(plan.DataNodes[0].Name);

    /// <summary>
    /// Gets the name of the first node's volume, or null if the node stores its data in <see cref="FirstNodeDirectory"/>.
    /// </summary>
    private string? FirstNodeVolume => plan.DataNodes[0].Annotations.OfType<ContainerMountAnnotation>()
        .FirstOrDefault(mount => DataMount.IsData(mount) && mount.Type == ContainerMountType.Volume)?.Source;

    /// <summary>Lists the name, size and modification time of each data file in a directory, one file per line.</summary>
    public static string ListFiles(string directory)
    {
        var aof = new DirectoryInfo(Path.Combine(directory, AofDirectory));
        return string.Join('\n', (aof.Exists ? aof.GetFiles() : [])
            .Concat(((string[])[Snapshot, LegacyAof]).Select(name => new FileInfo(Path.Combine(directory, name))))
            .Where(file => file.Exists)
            .Select(file => FormattableString.Invariant($"{file.Name} {file.Length} {file.LastWriteTimeUtc:O}"))
            .Order(StringComparer.Ordinal));
    }

    public string? ReadRecord() => File.Exists(RecordPath) ? File.ReadAllText(RecordPath).ReplaceLineEndings("\n") : null;

    public void WriteRecord(string record) => PrivateFiles.Write(RecordPath, record);

    /// <summary>Calls a function with an empty staging directory, which is deleted afterward.</summary>
    public void WithStaging(Action<string> use)
    {
        plan.Directory.Acquire();
        var staging = Path.Combine(plan.Directory.Path, "import");
        try
        {
            DeleteDirectory(staging);
            PrivateFiles.CreateDirectory(staging);
            use(staging);
        }
        finally
        {
            DeleteDirectory(staging);
        }
    }

    /// <summary>Converts data files to the AOF layout, because nodes load only the AOF, and copies them to the first node.</summary>
    /// <param name="from">The directory that contains the files.</param>
    /// <param name="staging">The staging directory.</param>
    /// <param name="writtenBy">The image that wrote the files, if known. That image can load them, whatever its tag suggests.</param>
    public void Store(string from, string staging, string? writtenBy = null)
    {
        var aof = Path.Combine(staging, AofDirectory);
        var usesAof = Directory.Exists(Path.Combine(from, AofDirectory)) && (IsAofEnabled || !File.Exists(Path.Combine(from, Snapshot)));
        if (!usesAof)
        {
            const string baseFile = "appendonly.aof.1.base.rdb";
            DeleteDirectory(aof);
            Directory.CreateDirectory(aof);
            File.Copy(Path.Combine(from, Snapshot), Path.Combine(aof, baseFile));
            File.WriteAllText(Path.Combine(aof, "appendonly.aof.manifest"), $"file {baseFile} seq 1 type b\n");
        }
        else if (from != staging)
        {
            Directory.CreateDirectory(aof);
            foreach (var file in Directory.GetFiles(Path.Combine(from, AofDirectory)))
            {
                File.Copy(file, Path.Combine(aof, Path.GetFileName(file)));
            }
        }

        var isSameImage = plan.Decision.IsContainer && writtenBy == $"{DefaultRegistry.Qualify(plan.Resource.Settings.PublishedImage)}";
        if (!isSameImage && plan.Server is { } server
            && RdbCompatibility.FindUnsupportedFormat(server, plan.Resource.Settings, [aof], recorded: null) is { } format)
        {
            throw createError(
                $"{server} can't load its RDB format {format}. Run the topology on {ServerRelease.DescribeRequiredVersion(format)}.");
        }

        CopyToFirstNode(aof);
    }

    /// <summary>Returns an error message if the first node wouldn't be able to load the imported files; otherwise, null.</summary>
    public string? ValidateLayout(string files)
    {
        if (GetSetting("appendonly") == "no" || GetSetting("appendfilename") is not null || GetSetting("appenddirname") is not null)
        {
            return "The import needs the default append-only file. Remove 'appendonly no', 'appendfilename' and 'appenddirname'.";
        }

        var names = files.Split('\n').Select(line => line.Split(' ')[0]).ToArray();
        return names.Contains(LegacyAof) && (IsAofEnabled || !names.Contains(Snapshot))
            ? $"Its {LegacyAof} is in the format of Redis 6. Start the plain AddRedis once with Redis 7 or later, which converts the file."
            : null;
    }

    private string? GetSetting(string key) => plan.Resource.Settings.GetConfigurationValue(key);

    /// <summary>Determines whether the topology has started or has received data, in which case nothing may be imported.</summary>
    public bool HasData() => plan.SavedState is not null || FirstNodeHasData();

    private bool FirstNodeHasData() => FirstNodeVolume is { } volume
        ? ContainerVolume.Exists(volume) && Volume(volume).List($"{AofDirectory}/*").Length > 0
        : Directory.Exists(Path.Combine(FirstNodeDirectory, AofDirectory));

    private void CopyToFirstNode(string aof)
    {
        if (FirstNodeVolume is { } volume)
        {
            Volume(volume).CopyFrom(aof);
            return;
        }

        PrivateFiles.CreateDirectory(FirstNodeDirectory);
        Directory.Move(aof, Path.Combine(FirstNodeDirectory, AofDirectory));
    }

    /// <summary>
    /// Lists the topology's files and volumes for an error message that tells the user what to delete. The directory of a bind mount also
    /// contains the source data, so it must not be deleted entirely.
    /// </summary>
    public string DescribeTopologyFiles()
    {
        var volumes = plan.Nodes.SelectMany(node => node.Annotations.OfType<ContainerMountAnnotation>())
            .Where(mount => mount.Type == ContainerMountType.Volume && DataMount.IsData(mount)).Select(mount => mount.Source).ToArray();
        return $"{TopologyDirectory.StateFile} and the {plan.Name}-* directories in {plan.Directory.Path}"
            + (volumes.Length > 0 ? $", and the volumes {string.Join(", ", volumes)}" : string.Empty);
    }

    private static void DeleteDirectory(string path)
    {
        if (Directory.Exists(path))
        {
            Directory.Delete(path, recursive: true);
        }
    }

    private ContainerVolume Volume(string name) => new(name, image);
}
