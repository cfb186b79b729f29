using RedisLib.Connections;
using RedisLib.Routing;
using RedisLib.Tests.Connections;

namespace RedisLib.Tests.Routing;

public sealed class WriteOrderTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_refused_write_waits_for_the_one_behind_it_and_is_overtaken_if_that_is_acknowledged(bool isAcknowledged)
    {
        await using var peer = new ScriptedPeer(_ => Task.CompletedTask);
        await using var node = new NodeConnection(new() { Endpoint = peer.Endpoint });
        var order = new WriteOrder();
        WriteOrder.Place first = new(1), second = new(1), third = new(1);
        Assert.True(TrySend(first) && TrySend(second));

        order.NoteFailed(first);
        Assert.False(TrySend(first));
        var turn = first.Turn!.Task;
        Assert.False(turn.IsCompleted || TrySend(third));
        Assert.True(TrySend(new(2)));
        order.Leave(second, isAcknowledged);

        Assert.True(turn.IsCompleted);
        Assert.Equal(isAcknowledged, first.IsOvertaken);
        Assert.False(TrySend(third));
        order.Leave(first, isAcknowledged: false);
        Assert.True(TrySend(third) && TrySend(new(1)), "Expected writes to the key to be pipelined again.");

        bool TrySend(WriteOrder.Place place)
        {
            if (!order.TryBegin(place, node))
            {
                return false;
            }

            order.NoteSent(place);
            return true;
        }
    }
}
