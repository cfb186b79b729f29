using NodeAgent.Core.Settings;

namespace NodeAgent.Tests.Lifecycle;

public sealed class TopologyShapeTests
{
    [Theory]
    [InlineData("6 0 1", 6, null)]
    [InlineData("8 0 1 skip=1,4", 6, null)]
    [InlineData("8 0 1 skip=1 move=3,a1", 7, 3)]
    public void A_shape_is_parsed_and_formatted(string text, int members, int? shards)
    {
        var shape = TopologyShape.Parse($"{text}\n")!;

        Assert.Equal((text, members, shards), ($"{shape}", shape.CountMembers(), shape.SlotMove?.Shards));
    }

    [Theory]
    [InlineData("6 0")]
    [InlineData("6 0 -1")]
    [InlineData("6 0 1 skip=x move=3,a1")]
    [InlineData("6 0 1 move=3")]
    public void An_invalid_shape_is_rejected(string text) => Assert.Null(TopologyShape.Parse(text));
}
