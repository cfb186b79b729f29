using System.Runtime.Versioning;
using RedisLib;
using RedisTopologies.Hosting.Model.Configuration;
using RedisTopologies.Hosting.Planning.Files;

namespace Hosting.Tests.Planning.Files;

public sealed class TopologyDirectoryTests : IDisposable
{
    private static readonly PersistedState State = new(
        "cache",
        RedisMode.MasterReplica,
        RedisRuntime.Process,
        new Dictionary<string, NodePorts> { ["cache-1"] = new(20001, 20002), ["cache-2"] = new(20003, null) },
        Master: "cache-2",
        InSync: ["cache-1", "cache-2"]);

    private readonly string _path = TemporaryRoot.NewPath();

    [Fact]
    public void A_persistent_directory_saves_the_ports_and_master_for_the_next_run()
    {
        CreatePersistent().WriteState(State);
        var state = CreatePersistent().ReadState(RedisMode.MasterReplica)!;
        Assert.Equal("cache-2", state.Master);
        Assert.Equal(RedisRuntime.Process, state.Runtime);
        Assert.Equal(["cache-1", "cache-2"], state.InSync);
        Assert.Equal(new NodePorts(20001, 20002), state.Ports["cache-1"]);
        Assert.Equal(new NodePorts(20003, null), state.Ports["cache-2"]);
    }

    [Theory]
    [InlineData("{ not json")]
    [InlineData("{}")]
    [InlineData("null")]
    [InlineData("")]
    [InlineData("""{"Topology":"cache","Mode":"MasterReplica","Runtime":"Process","Ports":null,"Master":null,"InSync":[]}""")]
    [InlineData("""{"Topology":"cache","Mode":"MasterReplica","Runtime":"Process","Ports":{"cache-1":null},"Master":null,"InSync":[]}""")]
    [InlineData("""{"Topology":"cache","Mode":"MasterReplica","Runtime":"Process","""
        + """ "Ports":{"cache-1":{"Port":70000,"BusPort":null}},"Master":null,"InSync":[]}""")]
    public void The_error_for_a_corrupt_state_file_includes_its_path(string text)
    {
        Directory.CreateDirectory(_path);
        File.WriteAllText(Path.Combine(_path, "topology.json"), text);
        var thrown = Assert.Throws<DistributedApplicationException>(() => CreatePersistent().ReadState(RedisMode.MasterReplica));
        Assert.StartsWith(Path.Combine(_path, "topology.json"), thrown.Message);
    }

    [Fact]
    public void A_directory_with_data_from_another_topology_is_rejected()
    {
        CreatePersistent().WriteState(State);
        using var other = new TopologyDirectory(_path, "other", isPersistent: true);
        Assert.Contains("'cache'", Assert.Throws<DistributedApplicationException>(() => other.ReadState(RedisMode.MasterReplica)).Message);
        Assert.Contains(
            "(Cluster)", Assert.Throws<DistributedApplicationException>(() => CreatePersistent().ReadState(RedisMode.Cluster)).Message);
    }

    [Fact]
    public void A_directory_can_be_locked_by_only_one_topology_at_a_time()
    {
        using var second = new TopologyDirectory(_path, "cache", isPersistent: true);
        using (var first = CreatePersistent())
        {
            first.Acquire();
            first.Acquire();
            Assert.Contains(_path, Assert.Throws<DistributedApplicationException>(second.Acquire).Message);
        }

        second.Acquire();
    }

    [Fact]
    public void The_error_for_a_directory_that_cannot_be_created_names_the_setting()
    {
        Directory.CreateDirectory(_path);
        var file = Path.Combine(_path, "file");
        File.WriteAllText(file, string.Empty);
        using var directory = new TopologyDirectory(file, "cache", isPersistent: true);
        Assert.Contains("DataDirectory", Assert.Throws<DistributedApplicationException>(directory.Acquire).Message);
    }

    [Fact]
    [UnsupportedOSPlatform("windows")]
    public void A_persistent_directory_is_ignored_by_Git_and_its_files_are_private()
    {
        using var directory = CreatePersistent();
        directory.Acquire();
        directory.WriteState(State);
        Assert.Equal("*\n", File.ReadAllText(Path.Combine(_path, ".gitignore")));
        Assert.All(
            Directory.GetFiles(_path), file => Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(file)));
        Assert.Equal(3, Directory.GetFiles(_path).Length);
    }

    [Fact]
    public void Cleanup_removes_abandoned_directories_but_not_those_in_use()
    {
        Directory.CreateDirectory(_path);
        using (LockFile.TryAcquire(Path.Combine(_path, TopologyDirectory.TemporaryLockName), FileMode.OpenOrCreate))
        {
            TemporaryRoot.DeleteAbandoned();
            Assert.True(Directory.Exists(_path));
        }

        // The lock was released without deleting the directory, which simulates a process that has exited.
        Assert.True(Directory.Exists(_path));
        TemporaryRoot.DeleteAbandoned();
        Assert.False(Directory.Exists(_path));
    }

    [Fact]
    public void A_temporary_directory_in_use_holds_the_lock_that_cleanup_checks()
    {
        using var directory = new TopologyDirectory(_path, "cache", isPersistent: false);
        directory.Acquire();
        Assert.Null(LockFile.TryAcquire(Path.Combine(_path, TopologyDirectory.TemporaryLockName), FileMode.Open));
    }

    [Fact]
    public void Cleanup_does_not_remove_a_persistent_directory_that_looks_temporary()
    {
        using (var directory = CreatePersistent())
        {
            directory.Acquire();
        }

        TemporaryRoot.DeleteAbandoned();
        Assert.True(Directory.Exists(_path));

        CreatePersistent().WriteState(State);
        File.WriteAllText(Path.Combine(_path, TopologyDirectory.TemporaryLockName), string.Empty);
        TemporaryRoot.DeleteAbandoned();
        Assert.True(Directory.Exists(_path));
    }

    [Fact]
    public void Cleanup_does_not_remove_a_directory_that_has_no_lock_file()
    {
        Directory.CreateDirectory(_path);
        TemporaryRoot.DeleteAbandoned();
        Assert.True(Directory.Exists(_path));
    }

    [Theory]
    [InlineData("with,comma")]
    [InlineData("with space")]
    [InlineData("with\nline")]
    [InlineData("")]
    public void A_password_that_is_invalid_in_a_connection_string_is_rejected(string password) =>
        Assert.NotNull(PasswordRules.Validate(password));

    [Fact]
    public void A_password_with_other_special_characters_is_accepted() => Assert.Null(PasswordRules.Validate("p\"a\\s=s#1"));

    public void Dispose() => TemporaryRoot.Remove(_path);

    private TopologyDirectory CreatePersistent() => new(_path, "cache", isPersistent: true);
}
