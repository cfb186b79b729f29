using RedisTopologies.Hosting.Files;
using TestServers;

namespace Hosting.Tests.Files;

public sealed class RemoverTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task When_the_process_ends_its_temporary_directories_go_and_kept_ones_stay(bool hasShell)
    {
        var temporary = NewDirectory(isKept: false);
        var kept = NewDirectory(isKept: true);
        using (var remover = new Remover(hasShell))
        {
            remover.RemoveDirectoryAtExit(temporary);
            remover.RemoveDirectoryAtExit(kept);
            Assert.True(Directory.Exists(temporary.Path));
        }

        await Eventually.Is(() => !Directory.Exists(temporary.Path));
        Assert.True(Directory.Exists(kept.Path));
        Directory.Delete(kept.Path, recursive: true);
    }

    [Fact]
    public void A_link_is_removed_without_the_directories_of_its_target()
    {
        using var folder = new TemporaryDirectory();
        var node = Directory.CreateDirectory(Path.Combine(folder.Path, "target", "node"));
        var link = Directory.CreateSymbolicLink(Path.Combine(folder.Path, "link"), node.Parent!.FullName);

        TemporaryRoot.Remove(link.FullName);

        Assert.True(Directory.Exists(node.FullName));
        Assert.False(Directory.Exists(link.FullName));
    }

    private static TopologyDirectory NewDirectory(bool isKept)
    {
        var path = TemporaryRoot.NewPath() + " with a space";
        Directory.CreateDirectory(Path.Combine(path, "node"));
        return new TopologyDirectory(path, "cache", isKept);
    }
}
