using RedisTopologies.Hosting.Planning.Files;
using RedisTopologies.Hosting.Planning.LocalMachine;
using TestServers;

namespace Hosting.Tests.Planning.LocalMachine;

public sealed class TemporaryVolumesTests
{
    [Fact]
    public void A_temporary_directory_remains_until_its_recorded_volumes_are_removed()
    {
        using var folder = new TemporaryDirectory();
        var path = Path.Combine(folder.Path, "run");
        using (var directory = new TopologyDirectory(path, "cache", isPersistent: false))
        {
            TemporaryVolumes.WriteMarker(directory, "cache-1");
            TemporaryVolumes.WriteMarker(directory, "cache-2");
            TemporaryVolumes.RemoveMarked(path, _ => false);
        }

        Assert.True(File.Exists(Path.Combine(path, TopologyDirectory.TemporaryLockName)));

        TemporaryVolumes.RemoveMarked(path, volumes => volumes.ToHashSet().SetEquals(["run-cache-1", "run-cache-2"]));
        TemporaryRoot.Remove(path);

        Assert.False(Directory.Exists(path));
    }
}
