using System.Runtime.CompilerServices;

namespace Simulation.Checkers;

/// <summary>Something happened that must never happen.</summary>
/// <param name="invariant">Which rule it breaks, as scenarios are numbered: I1 to I8.</param>
/// <param name="violation">The description of what happened.</param>
internal sealed class ViolationException(string invariant, string violation) : Exception($"{invariant}: {violation}")
{
    /// <summary>Throws unless it holds.</summary>
    public static void Require(bool holds, string invariant, string violation)
    {
        if (!holds)
        {
            throw new ViolationException(invariant, violation);
        }
    }

    /// <summary>Throws unless it holds. The text is made only then, since checks run in every round.</summary>
    public static void Require(bool holds, string invariant, [InterpolatedStringHandlerArgument(nameof(holds))] ref Text violation) =>
        Require(holds, invariant, holds ? "" : violation.Take());

    [InterpolatedStringHandler]
    internal ref struct Text
    {
        private DefaultInterpolatedStringHandler _text;

        public Text(int literalLength, int formattedCount, bool holds, out bool isNeeded)
        {
            isNeeded = !holds;
            _text = holds ? default : new DefaultInterpolatedStringHandler(literalLength, formattedCount, provider: null);
        }

        public void AppendLiteral(string literal) => _text.AppendLiteral(literal);

        public void AppendFormatted<T>(T value) => _text.AppendFormatted(value);

        public string Take() => _text.ToStringAndClear();
    }
}
