using RedisTopologies.Hosting.Planning.Files;

namespace RedisTopologies.Hosting.Planning.LocalMachine;

/// <summary>Deletes the volumes of container nodes whose data is temporary.</summary>
/// <remarks>
/// On systems without the shell that <see cref="ExitCleanup"/> uses, each volume is recorded by a marker file in the topology's temporary
/// directory. The volumes are deleted when the topology is disposed, or by the next AppHost if this one is killed.
/// </remarks>
internal static class TemporaryVolumes
{
    /// <summary>
    /// The timeout for deleting the volumes, which normally takes a second or two. It prevents a hung engine from blocking shutdown.
    /// </summary>
    private static readonly TimeSpan RemoveTimeout = TimeSpan.FromSeconds(10);

    public static string GetName(string directory, string node) => $"{Path.GetFileName(directory)}-{node}";

    public static void RemoveAtExit(TopologyDirectory directory, string node)
    {
        if (Platform.HasShell)
        {
            ExitCleanup.Shared.RemoveVolumeAtExit(Machine.ContainerRuntime.Command, GetName(directory.Path, node));
            return;
        }

        WriteMarker(directory, node);
        ExitCleanup.Shared.RemoveDirectoryAtExit(directory, RemoveMarked);
    }

    /// <summary>
    /// Deletes the volumes that are recorded in a directory. On failure, the marker files are kept so that a later cleanup can retry.
    /// </summary>
    public static void RemoveMarked(string directory) => RemoveMarked(
        directory,
        volumes => ProcessRunner.Run(RemoveTimeout, Machine.ContainerRuntime.Command, ["volume", "rm", "-f", .. volumes]).Succeeded);

    internal static void WriteMarker(TopologyDirectory directory, string node)
    {
        directory.Acquire();
        PrivateFiles.Write(Path.Combine(directory.Path, node + TemporaryRoot.VolumeMarkerExtension), "");
    }

    internal static void RemoveMarked(string directory, Func<IEnumerable<string>, bool> tryRemove)
    {
        try
        {
            var markers = Directory.GetFiles(directory, "*" + TemporaryRoot.VolumeMarkerExtension);
            if (markers.Length > 0 && tryRemove(markers.Select(marker => GetName(directory, Path.GetFileNameWithoutExtension(marker)))))
            {
                Array.ForEach(markers, File.Delete);
            }
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // The directory was never created, or another AppHost has just deleted it.
        }
    }
}
