using RaftNode.Raft.Core;
using RaftNode.Raft.Core.Log;

namespace RaftNode.Tests.Raft.Core.Log;

public sealed class RaftLogTests
{
    /// <summary>Compares the log with a plain list of entries across random append, truncate, compact and release operations.</summary>
    [Fact]
    [Trait("Duration", "Long")]
    public void The_log_matches_a_list_model_under_random_operations()
    {
        for (var seed = 0; seed < 200; seed++)
        {
            var model = new Model(seed);
            for (var step = 0; step < 200; step++)
            {
                model.Step();
                model.Check();
            }
        }
    }

    [Fact]
    public void The_last_possible_match_is_bounded_by_both_term_and_index()
    {
        var log = new RaftLog(new Model(0));
        log.Reset(new LogPosition(2, 10));
        foreach (var (term, index) in ((long, long)[])[(2, 11), (4, 12), (4, 13), (7, 14)])
        {
            log.Append(TestNode.Entry(term, index));
        }

        Assert.Equal(new LogPosition(4, 13), log.FindLastPossibleMatch(new LogPosition(6, 20)));
        Assert.Equal(new LogPosition(4, 12), log.FindLastPossibleMatch(new LogPosition(4, 12)));
        Assert.Equal(new LogPosition(2, 11), log.FindLastPossibleMatch(new LogPosition(3, 14)));
        Assert.Equal(new LogPosition(2, 10), log.FindLastPossibleMatch(new LogPosition(9, 10)));
        Assert.True(log.FindLastPossibleMatch(new LogPosition(1, 13)).Index < 10);
        Assert.Equal(new LogPosition(1, 3), log.FindLastPossibleMatch(new LogPosition(1, 3)));
    }

    [Fact]
    public void An_out_of_sequence_operation_violates_an_invariant()
    {
        var log = new RaftLog(new Model(0));
        log.Reset(new LogPosition(2, 10));

        Assert.Throws<InvariantException>(() => log.Append(TestNode.Entry(2, 12)));
        Assert.Throws<InvariantException>(() => log.Append(TestNode.Entry(1, 11)));
        Assert.Throws<InvariantException>(() => log.TruncateFrom(10));
        Assert.Throws<InvariantException>(() => log.GetPosition(9));
    }

    /// <summary>A reference model that keeps every entry that was appended and not truncated. It also acts as the log's disk.</summary>
    private sealed class Model : ILogReader
    {
        private readonly Random _random;
        private readonly List<LogEntry> _entries = [];
        private readonly RaftLog _log;
        private long _start;

        public Model(int seed)
        {
            _random = new Random(seed);
            _log = new RaftLog(this);
            _log.Reset(LogPosition.Origin);
        }

        private long Last => _entries.Count;

        public bool TryRead(long first, long last, long maxBytes, List<LogEntry> entries)
        {
            entries.AddRange(_entries.Skip((int)first - 1).Take((int)Math.Min(last - first + 1, 3)));
            return true;
        }

        public void Step()
        {
            var number = _random.Next(20);
            if (number < 14)
            {
                var term = Last == 0 ? 1 : _entries[^1].Term;
                var entry = TestNode.Entry(term + (_random.Next(5) / 4), Last + 1, new string('a', _random.Next(100)));
                _entries.Add(entry);
                _log.Append(entry);
            }
            else if (number < 16 && Last > _start)
            {
                var index = _random.NextInt64(_start + 1, Last + 1);
                _entries.RemoveRange((int)index - 1, (int)(Last - index + 1));
                _log.TruncateFrom(index);
            }
            else if (number < 18)
            {
                _start = _random.NextInt64(_start, Last + 1);
                _log.Compact(_start);
            }
            else
            {
                _log.Release(_random.NextInt64(_start, Last + 1), _random.Next(3000));
            }
        }

        public void Check()
        {
            Assert.Equal((GetPosition(_start), GetPosition(Last)), (_log.Start, _log.Last));
            for (var index = _start; index <= Last; index++)
            {
                Assert.Equal(GetPosition(index), _log.GetPosition(index));
                Assert.True(_log.Has(GetPosition(index)));
                Assert.False(_log.Has(GetPosition(index) with { Term = 99 }));
            }

            if (Last > _start)
            {
                var first = _random.NextInt64(_start + 1, Last + 1);
                var read = _log.Read(first, _random.Next(1000))!;
                Assert.NotEmpty(read);
                Assert.Equal(_entries.Skip((int)first - 1).Take(read.Length), read);
            }
        }

        private LogPosition GetPosition(long index) => index == 0 ? LogPosition.Origin : _entries[(int)index - 1].Position;
    }
}
