using RedisTopologies.Hosting.Files;
using RedisTopologies.Hosting.Runtime;
using TestServers;

namespace Hosting.Tests.Runtime;

public sealed class TemporaryVolumesTests
{
    [Fact]
    public void A_directory_stays_with_its_notes_until_the_engine_has_removed_the_volumes()
    {
        using var folder = new TemporaryDirectory();
        var path = Path.Combine(folder.Path, "run");
        using (var directory = new TopologyDirectory(path, "cache", isKept: false))
        {
            TemporaryVolumes.Note(directory, "cache-1");
            TemporaryVolumes.Note(directory, "cache-2");
            TemporaryVolumes.RemoveNoted(path, _ => false);
        }

        Assert.True(File.Exists(Path.Combine(path, TopologyDirectory.TemporaryLockName)));

        TemporaryVolumes.RemoveNoted(path, volumes => volumes.ToHashSet().SetEquals(["run-cache-1", "run-cache-2"]));
        TemporaryRoot.Remove(path);

        Assert.False(Directory.Exists(path));
    }
}
