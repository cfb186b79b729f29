using Operations.Deployments;

namespace Operations.Cases;

/// <summary>One operation of a case, written as <c>OPERATION+CONDITION[+FAULT@STEP]</c>.</summary>
/// <param name="Operation">The name of the operation.</param>
/// <param name="Condition">The name of the condition under which it runs.</param>
/// <param name="Fault">The fault, written as <c>drop</c> or <c>ACTION-PARTICIPANT</c>, or null for none.</param>
/// <param name="Step">The name of the step after which the fault happens, or its position.</param>
internal sealed record Move(string Operation, string Condition = Conditions.None, string? Fault = null, string? Step = null)
{
    public static Move Parse(string text) => text.Split('+', '@') switch
    {
        [var operation] => new(operation),
        [var operation, var condition] => new(operation, condition),
        [var operation, var condition, var fault, var step] => new(operation, condition, fault, step),
        _ => throw new FormatException($"'{text}' isn't an operation."),
    };

    public override string ToString() => $"{Operation}+{Condition}{(Fault is null ? "" : $"+{Fault}@{Step}")}";
}

/// <summary>A series of operations that is followed by one audit. Its text is the argument of <c>--rerun</c>.</summary>
/// <param name="World">The topology.</param>
/// <param name="Seed">The seed of the operations' choices, such as the order in which nodes start.</param>
/// <param name="Moves">The operations.</param>
internal sealed record Case(World World, int Seed, params Move[] Moves)
{
    public static Case Parse(string text) => text.Split('/') is [_, _, _, _, var moves, var seed]
        ? new(World.Parse(text), int.Parse(seed), [.. moves.Split(',').Select(Move.Parse)])
        : throw new FormatException($"'{text}' isn't a case.");

    public override string ToString() => $"{World}/{string.Join(',', Moves.AsEnumerable())}/{Seed}";
}
