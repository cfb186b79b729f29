using System.Runtime.CompilerServices;

namespace Simulation.Checkers;

/// <summary>The exception that is thrown when an invariant is violated.</summary>
/// <param name="invariant">The ID of the violated invariant, such as I1 through I8.</param>
/// <param name="violation">A description of the violation.</param>
internal sealed class ViolationException(string invariant, string violation) : Exception($"{invariant}: {violation}")
{
    /// <summary>Throws a <see cref="ViolationException"/> if the condition is false.</summary>
    public static void Require(bool condition, string invariant, string violation)
    {
        if (!condition)
        {
            throw new ViolationException(invariant, violation);
        }
    }

    /// <summary>
    /// Throws a <see cref="ViolationException"/> if the condition is false. The message is formatted only on failure, because checks run on
    /// every event loop iteration.
    /// </summary>
    public static void Require(
        bool condition, string invariant, [InterpolatedStringHandlerArgument(nameof(condition))] ref Text violation) =>
        Require(condition, invariant, condition ? "" : violation.Take());

    [InterpolatedStringHandler]
    internal ref struct Text
    {
        private DefaultInterpolatedStringHandler _text;

        public Text(int literalLength, int formattedCount, bool condition, out bool isNeeded)
        {
            isNeeded = !condition;
            _text = condition ? default : new DefaultInterpolatedStringHandler(literalLength, formattedCount, provider: null);
        }

        public void AppendLiteral(string literal) => _text.AppendLiteral(literal);

        public void AppendFormatted<T>(T value) => _text.AppendFormatted(value);

        public string Take() => _text.ToStringAndClear();
    }
}
