using RaftNode.Persistence.Aof;
using RaftNode.Tests.Raft.Transport;

namespace RaftNode.Tests.Server.Features.Persistence.AppendOnly;

/// <summary>
/// Tests loading AOF commands that don't appear in any recorded fixture. The Redis 8.10 commands are based on its documentation rather than
/// captured from a server.
/// </summary>
public sealed class NewerAofCommandTests : IDisposable
{
    private readonly TestAofDirectory _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("from to LEFT RIGHT", "b c", "x y a")]
    [InlineData("from to LEFT LEFT COUNT 2 OBO", "c", "b a x y")]
    [InlineData("from to LEFT LEFT EXACTLY 2 BULK", "c", "a b x y")]
    [InlineData("from to RIGHT RIGHT COUNT 9 BULK", "", "x y a b c")]
    [InlineData("from to right left count 2 bulk", "a", "b c x y")]
    [InlineData("from to LEFT LEFT EXACTLY 4 OBO", "a b c", "x y")]
    [InlineData("to to LEFT LEFT EXACTLY 2 OBO", "a b c", "y x")]
    public void LMOVEM_moves_multiple_elements_between_lists(string arguments, string source, string target)
    {
        Write("RPUSH from a b c", "RPUSH to x y", "PEXPIREAT to 4102444800000", $"LMOVEM {arguments}");
        using var server = _folder.Start();
        using var connection = server.Connect();

        Assert.Equal((source, target), (Execute(connection, "LRANGE from 0 -1"), Execute(connection, "LRANGE to 0 -1")));
        Assert.Equal(4102444800000, connection.Execute("PEXPIRETIME to").AsInt64());
    }

    [Fact]
    public void An_imported_hash_is_restored_from_a_payload_without_a_checksum()
    {
        Write("RESTORE h 0 \x1f\x01\x02\x01m\x01n\x01x\x01y\x0f\0\0\0\0\0\0\0\0\0 REPLACE");
        using var server = _folder.Start();
        using var connection = server.Connect();

        Assert.Equal("m x n y", Execute(connection, "HGETALL h"));
    }

    [Fact]
    public void Hash_fields_do_not_expire_until_the_AOF_is_loaded()
    {
        Write("HSETEX h PXAT 5 FIELDS 2 kept 1 gone 2", "HSETEX h FXX FIELDS 1 kept 2", "HPEXPIREAT h 99999999999999999 FIELDS 1 kept");
        using var server = _folder.Start();
        using var connection = server.Connect();

        Assert.Equal("kept 2", Execute(connection, "HGETALL h"));
    }

    [Theory]
    [InlineData("ARSET", "ARSET a 0 x")]
    [InlineData("SET", "SET k v NEWER")]
    [InlineData("SET", "MULTI", "SET j v", "SET k v NEWER", "EXEC")]
    [InlineData("EXEX", "MULTI", "SET j v", "EXEX", "SET k v")]
    [InlineData("XADD", "XADD s NEWER 1-1 f v")]
    [InlineData("ZADD", "ZADD z NEWER 5 1 m")]
    [InlineData("HSETEX", "HSETEX h NEWER FIELDS 1 f v")]
    [InlineData("HSETEX", "HSETEX h FIELDS 2 f v")]
    [InlineData("MIGRATE", "MIGRATE 127.0.0.1 0 missing 0 1")]
    [InlineData("array", "RESTORE a 0 \x1c\x01\x0f\0\0\0\0\0\0\0\0\0")]
    public void An_unsupported_command_prevents_startup_and_the_error_suggests_a_fix(string named, params string[] requests)
    {
        Write(requests);
        var before = File.ReadAllBytes(_folder.Increment);

        var message = Assert.Throws<AofException>(() => _folder.Start()).Message;

        Assert.Contains(named, message, StringComparison.Ordinal);
        Assert.Contains("BGREWRITEAOF", message, StringComparison.Ordinal);
        Assert.Equal(before, File.ReadAllBytes(_folder.Increment));
    }

    [Fact]
    public void A_command_that_fails_on_its_data_is_skipped_with_a_warning()
    {
        Write("SET k v", "MULTI", "LPUSH k x", "INCR k", "APPEND k w", "EXEC", "EVAL error() 0");
        var log = new RecordedLog();
        using var server = _folder.Start(log);
        using var connection = server.Connect();

        Assert.Equal("vw", connection.Execute("GET k").AsString());
        Assert.True(log.Has("AofErrors", "3 commands"));
    }

    [Theory]
    [InlineData("XGROUP CREATE gone g 0")]
    [InlineData("XADD s 1 f v", "XSETID s 1 ENTRIESADDED 0")]
    [InlineData("XADD s 1 f v", "XSETID s 1 ENTRIESADDED 2 MAXDELETEDID 5")]
    [InlineData("XADD s 18446744073709551615-18446744073709551615 f v", "XADD s 1 f v")]
    [InlineData("ZADD z inf m", "ZADD z INCR -inf m")]
    [InlineData("PFADD h a", "APPEND h damage", "PFMERGE sum h")]
    public void A_command_with_options_that_fails_on_its_data_is_also_skipped(params string[] requests)
    {
        Write([.. requests, "SET k v"]);
        var log = new RecordedLog();
        using var server = _folder.Start(log);
        using var connection = server.Connect();

        Assert.Equal("v", connection.Execute("GET k").AsString());
        Assert.True(log.Has("AofError", "offset"));
    }

    private static string Execute(TestConnection connection, string request) =>
        string.Join(' ', connection.Execute(request).AsArray().Select(value => value.AsString()));

    private void Write(params string[] requests) => _folder.Write(string.Concat(
        from request in requests
        let words = request.Split(' ')
        select $"*{words.Length}|{string.Concat(words.Select(word => $"${word.Length}|{word}|"))}"));
}
