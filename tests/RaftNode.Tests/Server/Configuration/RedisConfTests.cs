using System.Text;
using RaftNode.Server;
using RaftNode.Server.Configuration;
using TestServers;

namespace RaftNode.Tests.Server.Configuration;

/// <summary>
/// Tests loading redis.conf files as shipped or rewritten by different Redis and Valkey versions, and as saved by different editors.
/// </summary>
public sealed class RedisConfTests : IDisposable
{
    private readonly TemporaryDirectory _folder = new();

    private string File => Path.Combine(_folder.Path, "redis.conf");

    public void Dispose() => _folder.Dispose();

    /// <summary>Verifies that the server accepts directives that are specific to one Redis or Valkey version.</summary>
    [Theory]
    [InlineData(
        "redis 2.2",
        "logfile stdout",
        "vm-enabled no",
        "vm-max-memory 0",
        "glueoutputbuf yes",
        "hash-max-zipmap-entries 512",
        "hash-max-zipmap-value 64")]
    [InlineData(
        "redis 2.8",
        "slave-serve-stale-data yes",
        "list-max-ziplist-entries 512",
        "lua-time-limit 5000",
        "client-output-buffer-limit slave 256mb 64mb 60")]
    [InlineData(
        "redis 6.0", "user default on nopass ~* +@all", "acllog-max-len 128", "oom-score-adj-values 0 200 800", "gopher-enabled no")]
    [InlineData(
        "redis 7.0",
        "user default on nopass sanitize-payload ~* &* +@all",
        "latency-tracking-info-percentiles 50 99 99.9",
        "shutdown-on-sigterm default")]
    [InlineData("redis 7.2", "set-max-listpack-entries 128", "set-max-listpack-value 64", "locale-collate \"\"")]
    [InlineData(
        "redis 8",
        "hide-user-data-from-log no",
        "loglevel nothing",
        "loadmodule ./modules/redisjson/rejson.so",
        "hash-min-template-entries 0",
        "lookahead 16",
        "search-timeout 500")]
    [InlineData("redis 5", "lua-replicate-commands yes")]
    [InlineData("redis 8.10", "backupdirname backupdir", "backup-sealed-ttl 0", "preload-file \"\"", "aof-load-corrupt-tail-max-size 4096")]
    [InlineData("valkey 9.2", "lua-enable-insecure-api no", "hash-seed abc", "bgsave-default-method fork", "forkless-policy require-fork")]
    [InlineData(
        "valkey",
        "commandlog-execution-slower-than 7",
        "dual-channel-replication-enabled no",
        "availability-zone \"\"",
        "rdma-port 0",
        "primaryauth x",
        "log-format legacy")]
    public void Directives_from_any_Redis_or_Valkey_version_are_accepted(string version, params string[] lines)
    {
        Assert.NotNull(version);
        Assert.NotNull(Read(string.Join('\n', lines)));
    }

    [Theory]
    [InlineData("masterauth")]
    [InlineData("masterauth two 5ecrets")]
    [InlineData("slave-announce-ip")]
    [InlineData("repl-backlog-size 0")]
    [InlineData("repl-timout 5")]
    [InlineData("shutdown-timeout 10s")]
    public void An_invalid_replication_directive_prevents_startup_without_revealing_a_secret(string line) =>
        Assert.DoesNotContain("5ecret", Assert.Throws<ConfigurationException>(() => Read(line)).Message);

    [Theory]
    [InlineData("tree-max-node-entries", "128")]
    [InlineData("aof-compression", "no")]
    [InlineData("json.max-depth", "64")]
    public void An_unknown_setting_is_a_warning_in_a_file_and_an_error_on_the_command_line(string name, string value)
    {
        Assert.Equal(name, Assert.Single(Read($"{name} {value}").IgnoredSettings).Name);
        Assert.Throws<ConfigurationException>(() => ServerSetup.Read(CommandLine.Read([File, $"--{name}", value])));
    }

    [Theory]
    [InlineData("apendonly yes", "Did you mean appendonly?")]
    [InlineData("prot 7000", "Did you mean port?")]
    [InlineData("REQIUREPAS 5ecret", "Did you mean requirepass?")]
    [InlineData("maxmemory-polcy allkeys-lru", "Did you mean maxmemory-policy?")]
    [InlineData("hash_max_listpack_value 5", "Did you mean hash-max-listpack-value?")]
    [InlineData("tls-prot 6380", "Did you mean tls-port?")]
    [InlineData("replica-of host 6379", "Did you mean replicaof?")]
    [InlineData("inculde other.conf", "Did you mean include?")]
    [InlineData("password 5ecret", "security or data")]
    [InlineData("allow-anonymous no", "security or data")]
    [InlineData("rdb-encryption-key 5ecret", "security or data")]
    [InlineData("aof-mirror /mnt", "security or data")]
    [InlineData("raft.witness no", "security or data")]
    [InlineData("sentinel monitor main 127.0.0.1 6379 2", "security or data")]
    [InlineData("preload-file rdb:/backup.rdb", "Copy the RDB file")]
    [InlineData("anything=5ecret 1", "Bad directive")]
    public void A_typo_or_an_unknown_security_or_data_setting_prevents_startup(string line, string hint)
    {
        var message = Assert.Throws<ConfigurationException>(() => Read(line)).Message;

        Assert.Contains(hint, message, StringComparison.Ordinal);
        Assert.Contains("remove the setting", message, StringComparison.OrdinalIgnoreCase);
        Assert.DoesNotContain("5ecret", message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("maxmemory-policy", "allkeys-lrm", "allkeys-lru")]
    [InlineData("maxmemory-policy", "VOLATILE-LRM", "volatile-lru")]
    [InlineData("rdbcompression", "lz4", "yes")]
    [InlineData("notify-keyspace-events", "Exoc", "xE")]
    public void A_newer_value_falls_back_to_the_closest_supported_value_with_a_warning(string name, string value, string nearest)
    {
        var setup = Read($"{name} {value}");

        Assert.Equal(nearest, setup.Table.Find(name)!.Read());
        Assert.Equal($"{name} {value}", Assert.Single(setup.IgnoredSettings).Name);
    }

    [Theory]
    [InlineData("lua-time-limit", "busy-reply-threshold")]
    [InlineData("commandlog-slow-execution-max-len", "slowlog-max-len")]
    public void CONFIG_accepts_a_setting_alias(string other, string name)
    {
        using var server = new InProcessServer();
        using var connection = server.Connect();

        Assert.Equal("OK", connection.Execute($"CONFIG SET {other} 77").AsString());
        Assert.All([other, name], requested =>
            Assert.Equal([requested, "77"], connection.Execute($"CONFIG GET {requested}").AsArray().Select(word => word.AsString())));

        // When the setting is back at its default, CONFIG REWRITE must not keep the old value.
        var defaults = Read("").Table;
        var rewritten = Assert.Single(ConfigurationFile.Rewrite([$"{other} 77"], defaults.All));
        Assert.Equal(defaults.Find(name)!.Default, Read(rewritten).Table.Find(name)!.Read());
    }

    [Fact]
    public void Setting_names_from_other_versions_are_applied()
    {
        var setup = Read(
            "hash-max-zipmap-entries 5\ncommandlog-execution-slower-than 7\ncommandlog-slow-execution-max-len 9\nlogfile stdout");

        Assert.Equal(5, setup.Configuration.Store.HashMaxListpackEntries);
        Assert.Equal(("7", "9"), (setup.Table.Find("slowlog-log-slower-than")!.Read(), setup.Table.Find("slowlog-max-len")!.Read()));
        Assert.Empty(setup.Configuration.Logs.File);
    }

    [Theory]
    [InlineData("user default on >secret ~* &* +@all")]
    [InlineData(
        "requirepass secret\n"
        + "user default on sanitize-payload #2bb80d537b1da3e38bd30361aa855686bde0eacd7162fef6a25fe97bf527a25b ~* &* +@all")]
    [InlineData(
        "user default on #2bb80d537b1da3e38bd30361aa855686bde0eacd7162fef6a25fe97bf527a25b allkeys allcommands\nrequirepass secret")]
    public void The_default_user_password_sets_requirepass(string text) => Assert.Equal("secret", Read(text).Configuration.Server.Password);

    [Fact]
    public void Bind_accepts_a_host_name()
    {
        using var server = new InProcessServer("bind localhost");
        using var connection = server.Connect();

        Assert.Equal("localhost", connection.Execute("CONFIG GET bind").AsArray()[1].AsString());
        Assert.Throws<ConfigurationException>(() => Read("bind no-such-host.invalid"));
    }

    [Fact]
    public void A_disabled_command_is_rejected_for_clients_but_replayed_from_the_AOF()
    {
        string[] settings = [$"dir {_folder.Path}", "appendonly yes"];
        using (var server = new InProcessServer(settings))
        {
            using var connection = server.Connect();
            connection.Execute("SET a 1");
            connection.Execute("FLUSHALL");
            connection.Execute("SET b 1");
        }

        using (var server = new InProcessServer([.. settings, "rename-command FLUSHALL \"\"", "rename-command NOSUCH \"\""]))
        {
            using var connection = server.Connect();
            Assert.Contains("unknown command 'FLUSHALL'", connection.Execute("FLUSHALL").ToString(), StringComparison.Ordinal);
            Assert.Equal(0, connection.Execute("EXISTS a").AsInt64());
            Assert.Equal(1, connection.Execute("EXISTS b").AsInt64());
        }
    }

    /// <summary>
    /// Verifies support for the encodings, byte order marks, and line endings that text editors use, especially on Windows.
    /// </summary>
    [Theory]
    [InlineData("utf-8", false, "\n")]
    [InlineData("utf-8", true, "\r\n")]
    [InlineData("utf-8", false, "\r")]
    [InlineData("utf-16", true, "\r\n")]
    [InlineData("utf-16BE", true, "\n")]
    public void A_file_is_read_regardless_of_encoding_and_line_endings(string encodingName, bool hasBom, string lineEnd)
    {
        var encoding = Encoding.GetEncoding(encodingName);
        System.IO.File.WriteAllBytes(File,
        [
            .. hasBom ? encoding.GetPreamble() : [],
            .. encoding.GetBytes("timeout 7\nrequirepass grün\n# 内存\n".ReplaceLineEndings(lineEnd)),
        ]);

        var configuration = ServerSetup.Read(CommandLine.Read([File])).Configuration;

        Assert.Equal((7, "grün"), (configuration.Server.IdleSeconds, configuration.Server.Password));
    }

    [Fact]
    public async Task Non_UTF8_bytes_are_preserved()
    {
        byte[] comment = [(byte)'#', (byte)' ', 0xd7, 0xee, 0xb4, 0xf3, (byte)'\n'];
        byte[] password = [(byte)'g', (byte)'r', 0xfc, (byte)'n'];
        System.IO.File.WriteAllBytes(File, [.. comment, .. "requirepass "u8, .. password, (byte)'\n']);
        await using var server = await RaftNodeProcess.StartAsync(File);
        using var connection = new TestConnection(server.Endpoint.Port);

        Assert.Equal("OK", connection.Execute([.. new[] { "AUTH"u8.ToArray(), password }]).AsString());
        Assert.Equal(password, connection.Execute("CONFIG GET requirepass").AsArray()[1].AsBytes().ToArray());
        connection.Execute("CONFIG SET timeout 7");
        Assert.Equal("OK", connection.Execute("CONFIG REWRITE").AsString());

        var written = System.IO.File.ReadAllBytes(File);
        Assert.True(written.AsSpan().StartsWith([.. comment, .. "requirepass "u8, .. password, (byte)'\n']));
        Assert.True(written.AsSpan().IndexOf("timeout 7\n"u8) > 0);
    }

    [Fact]
    public void Include_patterns_can_match_directories()
    {
        foreach (var name in (string[])["b/1.conf", "a/2.conf", "a/.hidden.conf", "c/3.txt"])
        {
            var path = Path.Combine(_folder.Path, name);
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            System.IO.File.WriteAllText(path, $"timeout {name.Length}{name[0] - 'a'}\n");
        }

        System.IO.File.WriteAllText(File, $"include {_folder.Path}/[ab]/*.conf\n");

        Assert.Equal(["timeout 80", "timeout 81"], CommandLine.Read([File]).Lines.Select(line => line.Line));
    }

    private ServerSetup Read(string text)
    {
        System.IO.File.WriteAllText(File, text);
        return ServerSetup.Read(CommandLine.Read([File]));
    }
}
