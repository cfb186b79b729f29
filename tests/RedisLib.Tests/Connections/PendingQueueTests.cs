using RedisLib.Connections;

namespace RedisLib.Tests.Connections;

public sealed class PendingQueueTests
{
    [Fact]
    public void Pending_replies_stay_in_FIFO_order_when_the_ring_buffer_wraps()
    {
        var queue = new PendingQueue(3);
        for (var iteration = 0; iteration < 10; iteration++)
        {
            var replies = Enumerable.Range(0, 3).Select(_ => NewReply()).ToList();
            replies.ForEach(queue.Add);
            Assert.True(queue.IsFull);
            foreach (var reply in replies)
            {
                Assert.Same(reply, queue.Peek());
                queue.Remove();
            }

            Assert.True(queue.IsEmpty);
            Assert.Null(queue.Peek());
        }

        Assert.Equal(30, queue.Tail);
    }

    [Fact]
    public void The_queue_is_full_at_a_capacity_that_is_not_a_power_of_two()
    {
        var queue = new PendingQueue(5);
        for (var i = 0; i < 5; i++)
        {
            Assert.False(queue.IsFull);
            queue.Add(NewReply());
        }

        Assert.True(queue.IsFull);
    }

    private static PendingReply NewReply() => new(new RedisEndpoint("host", 1), 0, 1, isBatch: false, throwsErrors: false);
}
