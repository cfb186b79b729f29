using System.Text;

namespace RaftNode.Tests.Persistence.Rdb;

/// <summary>Tests that scripts and function libraries are saved in RDB files.</summary>
public sealed class RdbScriptTests
{
    [Fact]
    public void Scripts_and_libraries_round_trip()
    {
        using var source = new TestDatabases();
        byte[] script = [.. "return '"u8, 0xff, 0x00, .. "'"u8];
        source.State.Scripts.Add(script);
        source.State.Libraries.Add("#!lua name=one\nredis.register_function('f', function() end)"u8.ToArray());

        using var target = new TestDatabases();
        target.Load(source.Save());

        Assert.Equal(script, Assert.Single(target.State.Scripts.All));
        Assert.Equal(source.State.Libraries.All, target.State.Libraries.All);
    }

    [Fact]
    public void A_file_with_scripts_uses_a_newer_RDB_version_than_one_without()
    {
        using var source = new TestDatabases();
        Assert.StartsWith("REDIS0010", Encoding.Latin1.GetString(source.Save()), StringComparison.Ordinal);

        source.State.Scripts.Add("return 1"u8.ToArray());

        Assert.StartsWith("REDIS0012", Encoding.Latin1.GetString(source.Save()), StringComparison.Ordinal);
    }
}
