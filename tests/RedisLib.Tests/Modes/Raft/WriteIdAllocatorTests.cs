using RedisLib.Modes.Raft;

namespace RedisLib.Tests.Modes.Raft;

public sealed class WriteIdAllocatorTests
{
    private readonly WriteIdAllocator _numbers = new(session: 7);

    [Fact]
    public void Sequence_numbers_start_at_1_and_pending_writes_are_not_acknowledged()
    {
        Assert.Equal(new WriteId(7, 1, 0), Take());
        Assert.Equal(new WriteId(7, 2, 0), Take());
    }

    [Fact]
    public void The_acknowledged_number_stops_before_the_oldest_pending_write()
    {
        var numbers = Enumerable.Range(0, 4).Select(_ => Take()).ToArray();

        _numbers.Complete(numbers[1]);
        _numbers.Complete(numbers[2]);
        Assert.Equal(0, Take().Acknowledged);
        _numbers.Complete(numbers[0]);
        Assert.Equal(3, Take().Acknowledged);
    }

    [Fact]
    public void Completed_writes_are_acknowledged_after_the_window_wraps()
    {
        for (var i = 1; i <= 3 * WriteIdAllocator.MaxOutstanding; i++)
        {
            var number = Take();
            Assert.Equal((i, i - 1), (number.Sequence, number.Acknowledged));
            _numbers.Complete(number);
        }
    }

    [Fact]
    public void Sequence_numbers_do_not_exceed_the_servers_deduplication_window()
    {
        var first = Take();
        for (var i = 1; i < WriteIdAllocator.MaxOutstanding; i++)
        {
            _numbers.Complete(Take());
        }

        var room = _numbers.SpaceAvailable;
        Assert.False(_numbers.TryAllocate(out _));
        Assert.False(room.IsCompleted);

        _numbers.Complete(first);

        Assert.True(room.IsCompleted);
        Assert.Equal(WriteIdAllocator.MaxOutstanding, Take().Acknowledged);
    }

    [Fact]
    public async Task Concurrent_callers_get_distinct_sequence_numbers()
    {
        var taken = await Task.WhenAll(Enumerable.Range(0, 8).Select(_ => Task.Run(async () =>
        {
            var own = new List<long>();
            for (var i = 0; i < 2000; i++)
            {
                // On a busy machine, one delayed task can fill the window of unacknowledged writes, so the other tasks must wait.
                var room = _numbers.SpaceAvailable;
                WriteId number;
                while (!_numbers.TryAllocate(out number))
                {
                    await room;
                    room = _numbers.SpaceAvailable;
                }

                own.Add(number.Sequence);
                _numbers.Complete(number);
            }

            return own;
        })));

        Assert.Equal(16_000, taken.SelectMany(own => own).Distinct().Count());
        Assert.Equal(16_000, Take().Acknowledged);
    }

    [Fact]
    public void A_numbered_command_keeps_its_name_and_its_arguments()
    {
        var command = new WriteId(7, 12, 11).Wrap(RedisCommand.Create("SET", "key", "value"));

        Assert.Equal(
            "*7\r\n$9\r\nRAFT.ONCE\r\n$1\r\n7\r\n$2\r\n12\r\n$2\r\n11\r\n$3\r\nSET\r\n$3\r\nkey\r\n$5\r\nvalue\r\n",
            System.Text.Encoding.ASCII.GetString(command.Wire));
        Assert.Equal(("SET", 2), (command.Name, command.ArgumentCount));
        Assert.Equal("value"u8, command.Argument(1));
        Assert.Equal("PING", new WriteId(1, 1, 0).Wrap(RedisCommand.Create("PING")).Name);
    }

    private WriteId Take()
    {
        Assert.True(_numbers.TryAllocate(out var number));
        return number;
    }
}
