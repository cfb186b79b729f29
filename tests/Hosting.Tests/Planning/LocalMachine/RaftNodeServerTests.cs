using RedisTopologies.Hosting.Planning.LocalMachine;

namespace Hosting.Tests.Planning.LocalMachine;

public sealed class RaftNodeServerTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("hosting-tests-");

    [Fact]
    public void RaftNode_lookup_checks_the_AppHost_directory_then_the_package_then_PATH()
    {
        var installed = _folder.CreateSubdirectory("bin").FullName;
        Assert.Equal("RaftNode", Find());

        Touch("bin/raftnode");
        Assert.Equal("raftnode", Find());

        var packaged = Touch("raftnode-server/RaftNode.dll");
        Assert.Equal(packaged, Find());

        var beside = Touch("RaftNode");
        Assert.Equal(beside, Find());

        string Find() => RaftNodeServer.Find(
            _folder.FullName,
            RaftNodeServer.FindPackagedDirectory(_folder.FullName, library: ""),
            $"/no/such/folder{Path.PathSeparator}{installed}");
    }

    [Fact]
    public void A_library_loaded_from_its_NuGet_package_uses_the_server_in_that_package()
    {
        var library = Path.Combine(_folder.FullName, "lib", "net11.0", "RedisTopologies.Hosting.dll");
        var packaged = Touch("tools/RaftNode.dll");

        Assert.Equal(Path.GetDirectoryName(packaged), RaftNodeServer.FindPackagedDirectory("/no/such/folder", library));
    }

    [Fact]
    public async Task The_bundled_RaftNode_assembly_runs_a_Raft_group()
    {
        await using var application = await TestApplication.StartAsync(builder =>
            builder.AddRedisRaft("cache", nodes: 1)
                .WithExecutable(Path.Combine(AppContext.BaseDirectory, "raftnode-server", "RaftNode.dll")));
        await application.RunAsync("cache-1", "SET", "key", "value");
        Assert.Equal("value", (await application.RunAsync("cache-1", "GET", "key")).AsString());
    }

    [Fact]
    public void The_error_for_a_missing_RaftNode_explains_how_to_install_it()
    {
        var settings = TestApplication.NewBuilder().AddRedisRaft("cache").WithExecutable("no-such-raftnode").Resource.Settings;
        var error = RuntimeDecision.Decide(settings, savedRuntime: null).Error;
        Message.Names(error, "no-such-raftnode", "dotnet tool install --global RaftNode", "WithExecutable");
    }

    public void Dispose() => _folder.Delete(recursive: true);

    private string Touch(string file)
    {
        var path = Path.Combine(_folder.FullName, file);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, "");
        return path;
    }
}
