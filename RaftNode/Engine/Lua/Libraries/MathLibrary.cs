using RaftNode.Lua.Execution;
using RaftNode.Lua.Values;

namespace RaftNode.Lua.Libraries;

/// <summary>Implements the Lua <c>math</c> library. See https://www.lua.org/manual/5.1/manual.html#5.6.</summary>
internal static class MathLibrary
{
    private const double DegreesOfHalfCircle = 180;

    /// <summary>Adds the <c>math</c> library to a Lua state, using the given random number generator.</summary>
    public static void AddTo(LuaState state, ScriptRandom random)
    {
        var library = state.Globals.AddLibrary("math");
        library[LuaString.Of("huge"u8)] = double.PositiveInfinity;
        library[LuaString.Of("pi"u8)] = Math.PI;
        (string Name, Func<double, double> Function)[] functions =
        [
            ("abs", Math.Abs), ("acos", Math.Acos), ("asin", Math.Asin), ("atan", Math.Atan),
            ("ceil", Math.Ceiling), ("cos", Math.Cos), ("cosh", Math.Cosh),
            ("deg", static angle => angle / (Math.PI / DegreesOfHalfCircle)), ("exp", Math.Exp), ("floor", Math.Floor),
            ("log", Math.Log), ("log10", Math.Log10),
            ("rad", static angle => angle * (Math.PI / DegreesOfHalfCircle)), ("sin", Math.Sin), ("sinh", Math.Sinh),
            ("sqrt", Math.Sqrt), ("tan", Math.Tan),
            ("tanh", Math.Tanh),
        ];
        foreach (var (name, function) in functions)
        {
            library.Add(name, (in call) => call.Return(function(call.Number(0))));
        }

        library.Add("atan2", static (in call) => call.Return(Math.Atan2(call.Number(0), call.Number(1))));
        library.Add("fmod", static (in call) => call.Return(call.Number(0) % call.Number(1)));
        library.Add("mod", static (in call) => call.Return(call.Number(0) % call.Number(1)));
        library.Add("frexp", Frexp);
        library.Add(
            "ldexp",
            static (in call) => call.Return(Math.ScaleB(call.Number(0), (int)Math.Clamp(call.Integer(1), int.MinValue, int.MaxValue))));
        library.Add("max", static (in call) => Choose(call, static (one, best) => one > best));
        library.Add("min", static (in call) => Choose(call, static (one, best) => one < best));
        library.Add("modf", static (in call) =>
        {
            var number = call.Number(0);
            var whole = Math.Truncate(number);
            return call.Return(whole, double.IsInfinity(number) ? Math.CopySign(0, number) : Math.CopySign(number - whole, number));
        });
        library.Add("pow", static (in call) => call.Return(Math.Pow(call.Number(0), call.Number(1))));
        library.Add("random", (in call) => NextRandom(call, random));
        library.Add("randomseed", (in call) =>
        {
            random.Seed((int)call.Integer(0));
            return 0;
        });
    }

    private static int Choose(in LuaCall call, Func<double, double, bool> isBetter)
    {
        var best = call.Number(0);
        for (var i = 1; i < call.Count; i++)
        {
            var number = call.Number(i);
            best = isBetter(number, best) ? number : best;
        }

        return call.Return(best);
    }

    /// <summary>
    /// Implements <c>math.frexp</c>, which splits a number into a fraction whose magnitude is in [0.5, 1) and a power of two.
    /// </summary>
    private static int Frexp(in LuaCall call)
    {
        var number = call.Number(0);
        if (number == 0 || !double.IsFinite(number))
        {
            return call.Return(number, 0);
        }

        var exponent = Math.ILogB(number) + 1;
        return call.Return(Math.ScaleB(number, -exponent), exponent);
    }

    private static int NextRandom(in LuaCall call, ScriptRandom random)
    {
        var sample = random.Next();
        if (call.Count == 0)
        {
            return call.Return(sample);
        }

        var (min, max) = call.Count switch
        {
            1 => (1, call.Integer(0)),
            2 => (call.Integer(0), call.Integer(1)),
            _ => throw call.Error("wrong number of arguments"),
        };
        return min <= max
            ? call.Return(Math.Floor(sample * (max - min + 1)) + min)
            : throw call.ArgumentError(call.Count - 1, "interval is empty");
    }
}
