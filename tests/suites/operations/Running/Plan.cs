using Operations.Benchmark;
using Operations.Cases;
using Operations.Deployments;

namespace Operations.Running;

/// <summary>The work of one worker process.</summary>
/// <param name="Options">The options of the run.</param>
/// <param name="World">The text of the topology.</param>
/// <param name="Product">The product under test.</param>
/// <param name="From">The earlier product, if any.</param>
/// <param name="Logs">The directory for the logs of failed cases.</param>
internal sealed record Assignment(Options Options, string World, Product Product, Product? From, string Logs)
{
    /// <summary>Gets the number of interrupted operations to run.</summary>
    public int Count { get; init; }

    public int Sequences { get; init; }

    /// <summary>Gets the trial to measure, or null to run cases.</summary>
    public Trial? Trial { get; init; }

    /// <summary>Gets the time after which the worker starts no case.</summary>
    public TimeSpan TimeLimit { get; init; } = TimeSpan.MaxValue;
}

/// <summary>Selects the cases to run.</summary>
internal static class Plan
{
    private const int SequenceLength = 3;

    /// <summary>The number of steps among which a sequence places a fault. Most operations have at least this many.</summary>
    private const int SequenceSteps = 12;

    /// <summary>Returns the selected operations of a topology, each under the conditions that affect it.</summary>
    public static Move[] ListMoves(World world, Options options) =>
    [
        .. from operation in Operation.All
           where operation.AppliesTo(world) && (operation.KeepsACopy || world.Settings == "default")
           where operation.Name != Operation.Upgrade || options.From is not null
           from condition in operation.Conditions.Prepend(Conditions.None)
           where condition == Conditions.None || world is { IsRaft: false, Settings: "default" }
           let move = new Move(operation.Name, condition)
           where options.Selects($"{world}/{move}")
           select move,
    ];

    /// <summary>Determines whether the topology must survive a fault. Without an AOF, a second failure can destroy the last copy.</summary>
    public static bool IsSurvivable(World world, Move move) => world.HasAof || move.Fault?.Split('-')[0] is Faults.Drop or Faults.Pause;

    /// <summary>Divides a total in proportion to weights.</summary>
    public static int[] Divide(int total, int[] weights)
    {
        return [.. weights.Select((_, index) => ShareOfFirst(index + 1) - ShareOfFirst(index))];

        int ShareOfFirst(int count) => total * weights[..count].Sum() / weights.Sum();
    }

    /// <summary>Creates a sequence of random operations with random faults. At most one of them depends on the topology's size.</summary>
    public static Case CreateSequence(World world, Move[] moves, Random random)
    {
        string[] faults = [.. Interruption.GetGeneralFaults(world)];
        var sequence = new List<Move>();
        for (var index = 0; index < SequenceLength; index++)
        {
            var move = moves[random.Next(moves.Length)];
            var interrupted = move with { Fault = faults[random.Next(faults.Length)], Step = $"{1 + random.Next(SequenceSteps)}" };

            // An upgrade can only come first, because the operations before it would test the earlier product.
            if ((!DependsOnSize(move) || !sequence.Exists(DependsOnSize)) && (index == 0 || move.Operation != Operation.Upgrade))
            {
                sequence.Add(IsSurvivable(world, interrupted) ? interrupted : move);
            }
        }

        return new(world, random.Next(1000), [.. sequence]);
    }

    private static bool DependsOnSize(Move move) => Operation.Find(move.Operation).GetInitialSize is not null;
}
