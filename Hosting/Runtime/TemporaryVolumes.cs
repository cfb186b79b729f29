using RedisTopologies.Hosting.Files;

namespace RedisTopologies.Hosting.Runtime;

/// <summary>
/// The volumes of containers whose data is not kept. A system without the shell of <see cref="Remover"/> has notes of them in the
/// topology's temporary directory. The end of the topology removes them by those notes, and after a kill the next AppHost does.
/// </summary>
internal static class TemporaryVolumes
{
    /// <summary>An engine removes the volumes of a topology within a second or two. A stuck one must not hold up the end.</summary>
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

    /// <summary>Removes the volumes that a directory has notes of. The notes stay for the next sweep when that fails.</summary>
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
            // The directory was never made, or another AppHost has just swept it.
        }
    }
}
