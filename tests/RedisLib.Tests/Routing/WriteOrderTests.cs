using RedisLib.Connections;
using RedisLib.Routing;
using RedisLib.Tests.Connections;

namespace RedisLib.Tests.Routing;

public sealed class WriteOrderTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_rejected_write_waits_for_the_next_write_and_is_overtaken_if_that_write_succeeds(bool isAcknowledged)
    {
        await using var peer = new ScriptedPeer(_ => Task.CompletedTask);
        await using var node = new NodeConnection(new() { Endpoint = peer.Endpoint });
        var order = new WriteOrder();
        WriteOrder.Ticket first = new(1), second = new(1), third = new(1);
        Assert.True(TrySend(first) && TrySend(second));

        order.MarkFailed(first);
        Assert.False(TrySend(first));
        var turn = first.Turn!.Task;
        Assert.False(turn.IsCompleted || TrySend(third));
        Assert.True(TrySend(new(2)));
        order.Leave(second, isAcknowledged);

        Assert.True(turn.IsCompleted);
        Assert.Equal(isAcknowledged, first.IsSuperseded);
        Assert.False(TrySend(third));
        order.Leave(first, isAcknowledged: false);
        Assert.True(TrySend(third) && TrySend(new(1)), "Expected writes to the key to be pipelined again.");

        bool TrySend(WriteOrder.Ticket place)
        {
            if (!order.TryBegin(place, node))
            {
                return false;
            }

            order.MarkSent(place);
            return true;
        }
    }
}
