using RedisTopologies.Hosting.Planning.Files;
using TestServers;

namespace Hosting.Tests.Planning.Files;

public sealed class ExitCleanupTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Process_exit_removes_temporary_directories_but_not_persistent_ones(bool hasShell)
    {
        var temporary = NewDirectory(isPersistent: false);
        var persistent = NewDirectory(isPersistent: true);
        using (var remover = new ExitCleanup(hasShell))
        {
            remover.RemoveDirectoryAtExit(temporary);
            remover.RemoveDirectoryAtExit(persistent);
            Assert.True(Directory.Exists(temporary.Path));
        }

        await Eventually.Is(() => !Directory.Exists(temporary.Path));
        Assert.True(Directory.Exists(persistent.Path));
        Directory.Delete(persistent.Path, recursive: true);
    }

    [Fact]
    public void Removing_a_symbolic_link_does_not_delete_its_target()
    {
        using var folder = new TemporaryDirectory();
        var node = Directory.CreateDirectory(Path.Combine(folder.Path, "target", "node"));
        var link = Directory.CreateSymbolicLink(Path.Combine(folder.Path, "link"), node.Parent!.FullName);

        TemporaryRoot.Remove(link.FullName);

        Assert.True(Directory.Exists(node.FullName));
        Assert.False(Directory.Exists(link.FullName));
    }

    private static TopologyDirectory NewDirectory(bool isPersistent)
    {
        var path = TemporaryRoot.NewPath() + " with a space";
        Directory.CreateDirectory(Path.Combine(path, "node"));
        return new TopologyDirectory(path, "cache", isPersistent);
    }
}
