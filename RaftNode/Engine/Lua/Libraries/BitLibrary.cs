using System.Buffers.Binary;
using System.Globalization;
using System.Numerics;
using RaftNode.Lua.Execution;
using RaftNode.Lua.Values;

namespace RaftNode.Lua.Libraries;

/// <summary>
/// Implements the Lua <c>bit</c> library, which provides bitwise operations on 32-bit integers. See https://bitop.luajit.org/api.html.
/// </summary>
internal static class BitLibrary
{
    private const int MaxDigits = 8;
    private const int ShiftMask = 31;

    /// <summary>
    /// The value 2^52 + 2^51. Adding it to a double moves the integer part into the low bits of the binary representation.
    /// </summary>
    private const double Bias = 6755399441055744.0;

    public static void AddTo(LuaState state)
    {
        var library = state.Globals.AddLibrary("bit");
        library.Add("tobit", static (in call) => call.Return(Bits(call, 0)));
        library.Add("bnot", static (in call) => call.Return(~Bits(call, 0)));
        library.Add("band", static (in call) => Fold(call, static (one, other) => one & other));
        library.Add("bor", static (in call) => Fold(call, static (one, other) => one | other));
        library.Add("bxor", static (in call) => Fold(call, static (one, other) => one ^ other));
        library.Add("lshift", static (in call) => Shift(call, static (bits, count) => bits << count));
        library.Add("rshift", static (in call) => Shift(call, static (bits, count) => (int)((uint)bits >> count)));
        library.Add("arshift", static (in call) => Shift(call, static (bits, count) => bits >> count));
        library.Add("rol", static (in call) => Shift(call, static (bits, count) => (int)BitOperations.RotateLeft((uint)bits, count)));
        library.Add("ror", static (in call) => Shift(call, static (bits, count) => (int)BitOperations.RotateRight((uint)bits, count)));
        library.Add("bswap", static (in call) => call.Return(BinaryPrimitives.ReverseEndianness(Bits(call, 0))));
        library.Add("tohex", ToHexadecimal);
    }

    private static int Bits(in LuaCall call, int index) => (int)BitConverter.DoubleToInt64Bits(call.Number(index) + Bias);

    private static int Fold(in LuaCall call, Func<int, int, int> fold)
    {
        var bits = Bits(call, 0);
        for (var i = 1; i < call.Count; i++)
        {
            bits = fold(bits, Bits(call, i));
        }

        return call.Return(bits);
    }

    private static int Shift(in LuaCall call, Func<int, int, int> shift) => call.Return(shift(Bits(call, 0), Bits(call, 1) & ShiftMask));

    private static int ToHexadecimal(in LuaCall call)
    {
        var bits = Bits(call, 0);
        var digits = call[1].IsNil ? MaxDigits : Bits(call, 1);
        var text = bits.ToString(digits < 0 ? "X8" : "x8", CultureInfo.InvariantCulture);
        return call.Return(LuaString.Of(text[^(int)Math.Min(MaxDigits, Math.Abs((long)digits))..]));
    }
}
