namespace RaftNode.Tests.Commands.Streams;

public sealed class GroupReadTests
{
    private readonly CommandRunner _runner = new();

    [Theory]
    [InlineData("XREADGROUP GROUP g c COUNT 1 STREAMS s s > >", 2)]
    [InlineData("XREADGROUP GROUP g c STREAMS s s > >", 1)]
    public void A_stream_listed_twice_is_returned_each_time_it_has_new_entries(string request, int times)
    {
        _runner.Run("XADD s 1 a 1");
        _runner.Run("XADD s 2 a 1");
        _runner.Run("XGROUP CREATE s g 0");

        var keys = _runner.Run(request).AsArray().Where(item => !item.IsAggregate);

        Assert.Equal(Enumerable.Repeat("s", times), keys.Select(key => key.AsString()));
    }
}
