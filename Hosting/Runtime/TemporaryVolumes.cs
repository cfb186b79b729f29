using RedisTopologies.Hosting.Files;

namespace RedisTopologies.Hosting.Runtime;

/// <summary>Deletes the volumes of container nodes whose data is temporary.</summary>
/// <remarks>
/// On systems without the shell that <see cref="Remover"/> uses, each volume is recorded by a marker file in the topology's temporary
/// directory. The volumes are deleted when the topology is disposed, or by the next AppHost if this one is killed.
/// </remarks>
internal static class TemporaryVolumes
{
    /// <summary>
    /// The timeout for deleting the volumes, which normally takes a second or two. It prevents a hung engine from blocking shutdown.
    /// </summary>
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(10);

    public static string NameOf(string directory, string node) => $"{Path.GetFileName(directory)}-{node}";

    public static void RemoveAtEnd(TopologyDirectory directory, string node)
    {
        if (Platform.HasShell)
        {
            Remover.Shared.RemoveVolumeAtExit(Machine.ContainerRuntime.Command, NameOf(directory.Path, node));
            return;
        }

        Note(directory, node);
        Remover.Shared.RemoveDirectoryAtExit(directory, RemoveNoted);
    }

    /// <summary>
    /// Deletes the volumes that are recorded in a directory. On failure, the marker files are kept so that a later cleanup can retry.
    /// </summary>
    public static void RemoveNoted(string directory) => RemoveNoted(
        directory, volumes => BoundedProcess.Run(Limit, Machine.ContainerRuntime.Command, ["volume", "rm", "-f", .. volumes]).Succeeded);

    internal static void Note(TopologyDirectory directory, string node)
    {
        directory.Hold();
        PrivateFiles.Write(Path.Combine(directory.Path, node + TemporaryRoot.VolumeNote), "");
    }

    internal static void RemoveNoted(string directory, Func<IEnumerable<string>, bool> tryRemove)
    {
        try
        {
            var notes = Directory.GetFiles(directory, "*" + TemporaryRoot.VolumeNote);
            if (notes.Length > 0 && tryRemove(notes.Select(note => NameOf(directory, Path.GetFileNameWithoutExtension(note)))))
            {
                Array.ForEach(notes, File.Delete);
            }
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // The directory was never created, or another AppHost has just deleted it.
        }
    }
}
