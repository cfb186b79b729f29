namespace RaftNode.Tests.Commands;

public sealed class SortingTests
{
    [Fact]
    public void SORT_RO_keeps_the_listpack_encoding_of_a_small_sorted_set()
    {
        var runner = new CommandRunner();
        runner.Run("ZADD z 2 a 1 b");

        Assert.Equal(["a", "b"], runner.Run("SORT_RO z ALPHA").AsArray().Select(item => item.AsString()));

        Assert.Equal("listpack", runner.Run("OBJECT ENCODING z").AsString());
    }
}
