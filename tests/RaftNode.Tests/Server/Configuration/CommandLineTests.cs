using RaftNode.Server;
using RaftNode.Server.Configuration;
using TestServers;

namespace RaftNode.Tests.Server.Configuration;

/// <summary>Tests how command-line arguments are parsed as settings, and which value wins when a setting is repeated.</summary>
public sealed class CommandLineTests
{
    [Theory]
    [InlineData("Blue'Sky7")]
    [InlineData("ab\"cd\"")]
    [InlineData("\"quoted\"")]
    [InlineData("with blanks # and more")]
    [InlineData("back\\slash\nand a line")]
    [InlineData("--looks-like-an-option")]
    [InlineData("grün 密码")]
    [InlineData("")]
    public void An_argument_value_is_used_verbatim(string password)
    {
        var setup = Read("--port", "7000", "--requirepass", password, "--timeout", "7");

        Assert.Equal(password, setup.Configuration.Server.Password);
        Assert.Equal(7, setup.Configuration.Server.IdleSeconds);
    }

    [Fact]
    public void A_single_argument_can_contain_a_whole_directive()
    {
        var setup = Read("--requirepass \"a b\"", "--port 7000");

        Assert.Equal("a b", setup.Configuration.Server.Password);
        Assert.Equal(7000, setup.Configuration.Server.Port);
    }

    [Theory]
    [InlineData("", "--save", "")]
    [InlineData("", "--save")]
    [InlineData("", "--save", "--port", "7000")]
    [InlineData("60 1 30 2", "--save", "60 1", "--save", "30", "2")]
    [InlineData("30 2", "--save", "60", "1", "--save", "", "--save", "30", "2")]
    [InlineData("900 1 60 1", "FILE", "--save", "60", "1")]
    [InlineData("", "FILE", "--save", "")]
    public void Save_rules_accumulate_until_an_empty_rule_clears_them(string rules, params string[] arguments)
    {
        using var folder = new TemporaryDirectory();
        var file = Path.Combine(folder.Path, "redis.conf");
        File.WriteAllText(file, "save 300 5\nsave \"\"\nsave 900 1\n");

        Assert.Equal(
            rules, Read([.. arguments.Select(argument => argument == "FILE" ? file : argument)]).Configuration.Snapshots.Rules.ToString());
    }

    [Theory]
    [InlineData("--rdma-port", "6380", "--rdma-port", "0")]
    [InlineData("--slaveof", "10.0.0.1", "6379", "--replicaof", "no", "one")]
    [InlineData("--maxmemory-policy", "allkeys-oldest", "--maxmemory-policy", "noeviction")]
    [InlineData("--dir", "/nowhere", "--dir", "/")]
    [InlineData("--maxmemory-clients", "5%", "--maxmemory-policy", "allkeys-lru")]
    public void An_invalid_value_that_is_overridden_later_does_not_prevent_startup(params string[] arguments) =>
        Assert.NotNull(Read(arguments));

    [Theory]
    [InlineData("--rdma-port", "0", "--rdma-port", "6380")]
    [InlineData("--maxmemory-policy", "noeviction", "--maxmemory-policy", "allkeys-oldest")]
    [InlineData("--user", "alice on >secret ~* +@all", "--user", "default on nopass ~* +@all")]
    [InlineData("--rename-command", "GET", "FETCH", "--rename-command", "SET", "")]
    public void An_invalid_effective_value_prevents_startup(params string[] arguments) =>
        Assert.Throws<ConfigurationException>(() => Read(arguments));

    [Theory]
    [InlineData("--requirepass", "5ecret", "5ecret")]
    [InlineData("--requirepass 5ecret 5ecret")]
    [InlineData("--requirepass \"5ecret")]
    [InlineData("--requirepass=5ecret")]
    [InlineData("--requirepass:5ecret")]
    [InlineData("--requirepas", "5ecret")]
    [InlineData("--user", "alice", "on", ">5ecret", "5ecret")]
    public void Configuration_errors_do_not_contain_secrets(params string[] arguments) =>
        Assert.DoesNotContain("5ecret", Assert.Throws<ConfigurationException>(() => Read(arguments)).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData(0, "redis-server")]
    [InlineData(1, "image.conf", "redis-server")]
    [InlineData(1, "image.conf", "/usr/local/bin/valkey-server")]
    [InlineData(2, "image.conf", "redis-server", "own.conf")]
    [InlineData(2, "image.conf", "own.conf")]
    [InlineData(3, "image.conf", "timeout", "3")]
    public void Container_commands_for_Redis_and_Valkey_images_are_accepted(int timeout, params string[] command)
    {
        using var folder = new TemporaryDirectory();
        File.WriteAllText(Path.Combine(folder.Path, "image.conf"), "timeout 1");
        File.WriteAllText(Path.Combine(folder.Path, "own.conf"), "timeout 2");
        var words = command.Select(word => Path.HasExtension(word) ? Path.Combine(folder.Path, word) : word);

        var server = Read([.. words, "--requirepass", "redis-server"]).Configuration.Server;

        Assert.Equal((timeout, "redis-server"), (server.IdleSeconds, server.Password));
    }

    [Fact]
    public void A_configuration_file_may_have_the_name_of_a_server_executable()
    {
        using var folder = new TemporaryDirectory();
        var file = Path.Combine(Directory.CreateDirectory(Path.Combine(folder.Path, "robin")).FullName, "raftnode");
        File.WriteAllText(file, "requirepass secret");

        Assert.Equal("secret", Read(file).Configuration.Server.Password);
    }

    [Fact]
    public void A_shell_command_is_rejected_with_a_hint() => Assert.Contains(
        "not a shell command",
        Assert.Throws<ConfigurationException>(() => Read("/bin/sh", "-c", "redis-server --save 60 1")).Message,
        StringComparison.Ordinal);

    private static ServerSetup Read(params string[] arguments) => ServerSetup.Read(CommandLine.Read(arguments));
}
