using RedisLib.Modes.Raft;

namespace RedisLib.Tests.Modes.Raft;

public sealed class WriteNumbersTests
{
    private readonly WriteNumbers _numbers = new(session: 7);

    [Fact]
    public void Writes_are_counted_from_one_and_none_is_acknowledged_before_it_is_over()
    {
        Assert.Equal(new WriteNumber(7, 1, 0), Take());
        Assert.Equal(new WriteNumber(7, 2, 0), Take());
    }

    [Fact]
    public void What_is_acknowledged_ends_before_the_oldest_that_is_not_over()
    {
        var numbers = Enumerable.Range(0, 4).Select(_ => Take()).ToArray();

        _numbers.End(numbers[1]);
        _numbers.End(numbers[2]);
        Assert.Equal(0, Take().Acknowledged);
        _numbers.End(numbers[0]);
        Assert.Equal(3, Take().Acknowledged);
    }

    [Fact]
    public void All_that_is_over_is_acknowledged_however_often_the_numbers_have_gone_round()
    {
        for (var i = 1; i <= 3 * WriteNumbers.MaxAhead; i++)
        {
            var number = Take();
            Assert.Equal((i, i - 1), (number.Sequence, number.Acknowledged));
            _numbers.End(number);
        }
    }

    [Fact]
    public void They_do_not_run_further_ahead_than_the_servers_keep_replies()
    {
        var first = Take();
        for (var i = 1; i < WriteNumbers.MaxAhead; i++)
        {
            _numbers.End(Take());
        }

        var room = _numbers.Room;
        Assert.False(_numbers.TryTake(out _));
        Assert.False(room.IsCompleted);

        _numbers.End(first);

        Assert.True(room.IsCompleted);
        Assert.Equal(WriteNumbers.MaxAhead, Take().Acknowledged);
    }

    [Fact]
    public async Task Callers_at_the_same_time_get_different_numbers()
    {
        var taken = await Task.WhenAll(Enumerable.Range(0, 8).Select(_ => Task.Run(async () =>
        {
            var own = new List<long>();
            for (var i = 0; i < 2000; i++)
            {
                // On a busy machine, one delayed task can fill the window of unacknowledged writes, so the other tasks must wait.
                var room = _numbers.Room;
                WriteNumber number;
                while (!_numbers.TryTake(out number))
                {
                    await room;
                    room = _numbers.Room;
                }

                own.Add(number.Sequence);
                _numbers.End(number);
            }

            return own;
        })));

        Assert.Equal(16_000, taken.SelectMany(own => own).Distinct().Count());
        Assert.Equal(16_000, Take().Acknowledged);
    }

    [Fact]
    public void A_numbered_command_keeps_its_name_and_its_arguments()
    {
        var command = new WriteNumber(7, 12, 11).Number(RedisCommand.Create("SET", "key", "value"));

        Assert.Equal(
            "*7\r\n$9\r\nRAFT.ONCE\r\n$1\r\n7\r\n$2\r\n12\r\n$2\r\n11\r\n$3\r\nSET\r\n$3\r\nkey\r\n$5\r\nvalue\r\n",
            System.Text.Encoding.ASCII.GetString(command.Wire));
        Assert.Equal(("SET", 2), (command.Name, command.ArgumentCount));
        Assert.Equal("value"u8, command.Argument(1));
        Assert.Equal("PING", new WriteNumber(1, 1, 0).Number(RedisCommand.Create("PING")).Name);
    }

    private WriteNumber Take()
    {
        Assert.True(_numbers.TryTake(out var number));
        return number;
    }
}
