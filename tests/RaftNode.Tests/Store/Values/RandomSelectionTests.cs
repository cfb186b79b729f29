using System.Globalization;
using System.Text;
using RaftNode.Store.Keys;
using RaftNode.Store.Values;

namespace RaftNode.Tests.Store.Values;

public sealed class RandomSelectionTests : IDisposable
{
    private const int Members = 30;

    private readonly StoreState _state = new(new RecordedEvents());
    private readonly Keyspace _database;
    private readonly SetValue _set;

    public RandomSelectionTests()
    {
        _database = new Keyspace(_state, 0);
        _set = SetValue.Create(_database, _database.Locate("set"u8), "set"u8, _state.Objects);
        for (var i = 0; i < Members; i++)
        {
            _set.Add(Encoding.ASCII.GetBytes($"member {i}"), new StoreSettings());
        }
    }

    public void Dispose() => _database.Clear();

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(Members / 3)]
    [InlineData((Members / 3) + 1)]
    [InlineData(Members - 1)]
    [InlineData(Members)]
    public void Random_selection_returns_distinct_and_uniformly_distributed_elements(int count)
    {
        const int Draws = 3_000;
        var random = new Random(8);
        var drawn = new int[Members];
        for (var i = 0; i < Draws; i++)
        {
            var different = new HashSet<string>();
            _set.PickDistinct(random, count, (name, _) => different.Add(Encoding.ASCII.GetString(name)));
            Assert.Equal(count, different.Count);
            foreach (var name in different)
            {
                drawn[int.Parse(name.AsSpan("member ".Length), CultureInfo.InvariantCulture)]++;
            }
        }

        var expected = Draws * count / Members;
        var deviation = Math.Sqrt(Draws * (double)count / Members);
        Assert.All(drawn, times => Assert.InRange(times, expected - (5 * deviation), expected + (5 * deviation)));
    }
}
