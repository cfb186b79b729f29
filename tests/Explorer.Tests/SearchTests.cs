using RedisTopologies.Testing;
using RedisTopologies.Testing.Exploring.Search;

namespace Explorer.Tests;

/// <summary>Compares the search with a recursive enumeration, on random programs for a model of Redis.</summary>
public sealed class SearchTests
{
    private enum Operation
    {
        Get,
        Set,
        SetIfZero,
        SkipIfZero,
        Sum,
    }

    [Theory]
    [InlineData(0, int.MaxValue, false)]
    [InlineData(1, int.MaxValue, false)]
    [InlineData(2, int.MaxValue, false)]
    [InlineData(2, int.MaxValue, true)]
    [InlineData(1, 1, false)]
    [InlineData(0, 2, false)]
    [InlineData(1, 5, true)]
    public void The_reduced_search_reaches_every_outcome(int maxFaults, int runsPerKeyName, bool hidesFaults)
    {
        var (reduced, all) = (0, 0);
        for (var seed = 0; seed < 60; seed++)
        {
            var random = new Random(seed);
            var actors = random.Next(2, 4);
            (Operation, int)[][] program = [.. Enumerable.Range(0, actors).Select(_ => Enumerable.Range(0, random.Next(1, 6 - actors))
                .Select(_ => ((Operation)random.Next(5), random.Next(3))).ToArray())];
            string[] expected = [.. Enumerate(() => new Model(program, maxFaults, string.Empty), [])];

            List<string> actual = [];
            var search = new DepthFirstSearch();
            do
            {
                var model = new Model(program, maxFaults, $"{actual.Count / runsPerKeyName}:");
                while (model.Offers is [_, ..] offers)
                {
                    var choice = search.Choose(
                        [.. offers.Select(offer => hidesFaults && offer.IsFault ? Choice.WithUnknownFault(offer.Actor) : offer)
                            .Distinct()]);
                    search.Record(model.Take(hidesFaults && choice.IsFault
                        ? search.ChooseFault([.. offers.Where(offer => offer.IsFault && offer.Actor == choice.Actor)])
                        : choice));
                }

                actual.Add(model.Outcome);
            }
            while (search.MoveNext());

            Assert.True(search.Divergence is null && actual.ToHashSet().SetEquals(expected), $"The outcomes of seed {seed} differ.");
            (reduced, all) = (reduced + actual.Count, all + expected.Length);
        }

        Assert.InRange(reduced, 1, all * 9 / 10);
    }

    [Theory]
    [InlineData("A.B.A-drop-reply")]
    [InlineData("H-failover3.M12.B-eviction12")]
    [InlineData("shared:locks:A.B")]
    public void A_token_round_trips(string token) => Assert.Equal(token, ReplayToken.Parse($" \"{token}\"\r\n").ToString());

    [Theory]
    [InlineData("a")]
    [InlineData("A2")]
    [InlineData("A.Z")]
    [InlineData("A-lost")]
    [InlineData("A-failover0")]
    [InlineData("A-failover99999999999")]
    public void An_invalid_token_is_rejected(string token) =>
        Assert.Contains("replay token", Assert.Throws<FormatException>(() => new ExplorerOptions { Replay = token }).Message);

    private static IEnumerable<string> Enumerate(Func<Model> create, Choice[] prefix)
    {
        var model = create();
        Array.ForEach(prefix, choice => model.Take(choice));
        return model.Offers is [_, ..] offers ? offers.SelectMany(offer => Enumerate(create, [.. prefix, offer])) : [model.Outcome];
    }

    /// <summary>Runs actors whose writes and control flow depend on what they have read.</summary>
    private sealed class Model((Operation Operation, int Key)[][] program, int maxFaults, string prefix)
    {
        private readonly int[] _data = new int[3];
        private readonly int[] _positions = new int[program.Length];
        private readonly List<int>[] _seen = [.. program.Select(_ => new List<int> { 0 })];
        private int _faults;

        public string Outcome => $"{string.Join(',', _data)} {string.Join(' ', _seen.Select(seen => string.Join(',', seen)))}";

        public Choice[] Offers =>
        [
            .. from fault in new[] { ExplorerFaults.DropRequest, ExplorerFaults.Crash, ExplorerFaults.None }
               where fault == ExplorerFaults.None || _faults < maxFaults
               from actor in Enumerable.Range(0, program.Length)
               where _positions[actor] < program[actor].Length
               select new Choice(actor, fault),
        ];

        public Footprint Take(Choice choice)
        {
            var (operation, key) = program[choice.Actor][_positions[choice.Actor]++];
            var (footprint, seen) = (new Footprint($"{operation}"), _seen[choice.Actor]);
            _faults += choice.IsFault ? 1 : 0;
            if (choice.Fault == ExplorerFaults.DropRequest)
            {
                seen.Add(-1);
                return footprint;
            }

            var isWrite = operation == Operation.Set || (operation == Operation.SetIfZero && _data[key] == 0);
            (isWrite ? footprint.Writes : footprint.Reads).Add($"{prefix}{key}");
            footprint.IsGlobal = operation == Operation.Sum;
            _data[key] = isWrite ? (seen[^1] * 10) + choice.Actor + 1 : _data[key];
            seen.Add(choice.IsFault ? -2 : operation == Operation.Sum ? _data.Sum() : _data[key]);
            _positions[choice.Actor] += choice.IsFault ? 100 : operation == Operation.SkipIfZero && _data[key] == 0 ? 1 : 0;
            return footprint;
        }
    }
}
