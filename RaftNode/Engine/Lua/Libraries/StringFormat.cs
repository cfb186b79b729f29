using System.Globalization;
using System.Text;
using RaftNode.Lua.Execution;
using RaftNode.Lua.Values;

namespace RaftNode.Lua.Libraries;

/// <summary>Implements <c>string.format</c>, which follows the C <c>printf</c> function and adds the <c>%q</c> specifier.</summary>
internal static class StringFormat
{
    private const int MaxFlags = 5;
    private const int DefaultPrecision = 6;

    /// <summary>The length at which a <c>%s</c> argument without a precision is copied without formatting, as in Lua 5.1.</summary>
    private const int LongString = 100;

    public static int Format(in LuaCall call)
    {
        var format = call.Text(0).Span;
        var result = new List<byte>(format.Length);
        var argument = 0;
        for (var i = 0; i < format.Length; i++)
        {
            if (format[i] != '%')
            {
                result.Add(format[i]);
            }
            else if (i + 1 < format.Length && format[i + 1] == '%')
            {
                result.Add(format[++i]);
            }
            else
            {
                i++;
                var item = Item.Read(call, format, ref i);
                argument++;
                if (argument >= call.Count)
                {
                    throw call.ArgumentError(argument, "no value");
                }

                Add(call, result, item, argument);
            }
        }

        return call.Return(new LuaString([.. result]));
    }

    private static void Add(in LuaCall call, List<byte> result, in Item item, int argument)
    {
        switch (item.Kind)
        {
            case 'c':
                Pad(result, [(byte)call.Integer(argument)], item);
                break;
            case 'd' or 'i':
                var number = call.Integer(argument);
                AddNumber(result, number.ToString(CultureInfo.InvariantCulture), item, isInteger: true);
                break;
            case 'u':
                AddNumber(
                    result,
                    ((ulong)call.Integer(argument)).ToString(CultureInfo.InvariantCulture),
                    item with { Sign = "" },
                    isInteger: true);
                break;
            case 'o' or 'x' or 'X':
                AddNumber(result, FormatInBase(call.Integer(argument), item), item with { Sign = "" }, isInteger: true);
                break;
            case 'e' or 'E' or 'f' or 'g' or 'G':
                AddNumber(result, FormatFloat(call.Number(argument), item), item, isInteger: false);
                break;
            case 'q':
                AddQuoted(result, call.Text(argument).Span);
                break;
            case 's':
                AddText(result, call.Text(argument), item);
                break;
            default:
                throw call.Error($"invalid option '%{item.Kind}' to 'format'");
        }
    }

    private static string FormatInBase(long number, in Item item)
    {
        var text = item.Kind == 'o'
            ? System.Convert.ToString(number, 8)
            : number.ToString(item.Kind == 'x' ? "x" : "X", CultureInfo.InvariantCulture);
        return number == 0 || !item.IsAlternative ? text : item.Kind == 'o' ? "0" + text : $"0{item.Kind}{text}";
    }

    private static string FormatFloat(double number, in Item item)
    {
        var precision = item.Precision ?? DefaultPrecision;
        var text = char.ToLowerInvariant(item.Kind) switch
        {
            'e' => PrintfFormatter.Scientific(number, precision),
            'f' => PrintfFormatter.Fixed(number, precision),
            _ => PrintfFormatter.General(number, precision, item.IsAlternative),
        };

        // The # flag forces a decimal point, even if no digits follow it.
        if (item.IsAlternative && double.IsFinite(number) && !text.Contains('.'))
        {
            text = text.Contains('e') ? text.Replace("e", ".e") : text + ".";
        }

        return char.IsUpper(item.Kind) ? text.ToUpperInvariant() : text;
    }

    private static void AddNumber(List<byte> result, string text, in Item item, bool isInteger)
    {
        var sign = text is ['-', ..] ? "-" : item.Sign;
        var digits = text is ['-', ..] ? text[1..] : text;
        if (isInteger && item.Precision is { } precision)
        {
            digits = precision == 0 && digits == "0" ? "" : digits.PadLeft(precision, '0');
        }

        var hasZeros = item.HasZeros && !item.IsLeft && !(isInteger && item.Precision is not null)
            && char.IsAsciiLetterOrDigit(digits.Length > 0 ? digits[0] : '0')
            && digits is not ("inf" or "nan" or "INF" or "NAN");
        if (hasZeros)
        {
            digits = digits.PadLeft(Math.Max(0, item.Width - sign.Length), '0');
        }

        Pad(result, Encoding.ASCII.GetBytes(sign + digits), item);
    }

    private static void AddText(List<byte> result, LuaString text, in Item item)
    {
        if (item.Precision is null && text.Length >= LongString)
        {
            result.AddRange(text.Span);
            return;
        }

        // As in C, the string ends at the first NUL byte.
        var end = text.Span.IndexOf((byte)0);
        var shown = end < 0 ? text.Span : text.Span[..end];
        Pad(result, shown[..Math.Min(shown.Length, item.Precision ?? shown.Length)], item);
    }

    private static void Pad(List<byte> result, ReadOnlySpan<byte> text, in Item item)
    {
        var blanks = Math.Max(0, item.Width - text.Length);
        if (!item.IsLeft)
        {
            result.AddRange(Enumerable.Repeat((byte)' ', blanks));
        }

        result.AddRange(text);
        if (item.IsLeft)
        {
            result.AddRange(Enumerable.Repeat((byte)' ', blanks));
        }
    }

    private static void AddQuoted(List<byte> result, ReadOnlySpan<byte> text)
    {
        result.Add((byte)'"');
        foreach (var character in text)
        {
            switch (character)
            {
                case (byte)'"' or (byte)'\\' or (byte)'\n':
                    result.AddRange([(byte)'\\', character]);
                    break;
                case (byte)'\r':
                    result.AddRange("\\r"u8);
                    break;
                case 0:
                    result.AddRange("\\000"u8);
                    break;
                default:
                    result.Add(character);
                    break;
            }
        }

        result.Add((byte)'"');
    }

    /// <summary>Represents a conversion specification, which is the part of a format string that follows a <c>%</c>.</summary>
    /// <param name="Kind">The conversion character.</param>
    /// <param name="Width">The minimum field width.</param>
    /// <param name="Precision">The precision, or <see langword="null"/> if none is specified.</param>
    /// <param name="IsLeft">Whether the value is left-justified.</param>
    /// <param name="HasZeros">Whether the value is padded with zeros instead of spaces.</param>
    /// <param name="IsAlternative">Whether the <c>#</c> flag is set, which adds a base prefix or keeps trailing zeros.</param>
    /// <param name="Sign">The prefix for nonnegative numbers.</param>
    private readonly record struct Item(char Kind, int Width, int? Precision, bool IsLeft, bool HasZeros, bool IsAlternative, string Sign)
    {
        public static Item Read(in LuaCall call, ReadOnlySpan<byte> format, ref int i)
        {
            var start = i;
            while (i < format.Length && "-+ #0"u8.Contains(format[i]))
            {
                i++;
            }

            var flags = format[start..i];
            if (flags.Length > MaxFlags)
            {
                throw call.Error("invalid format (repeated flags)");
            }

            var width = ReadNumber(format, ref i);
            int? precision = null;
            if (i < format.Length && format[i] == '.')
            {
                i++;
                precision = ReadNumber(format, ref i);
            }

            if (i < format.Length && char.IsAsciiDigit((char)format[i]))
            {
                throw call.Error("invalid format (width or precision too long)");
            }

            var sign = flags.Contains((byte)'+') ? "+" : flags.Contains((byte)' ') ? " " : "";
            return new Item(
                i < format.Length ? (char)format[i] : '\0', width, precision, flags.Contains((byte)'-'),
                flags.Contains((byte)'0'), flags.Contains((byte)'#'), sign);
        }

        /// <summary>Reads a width or a precision of at most two digits.</summary>
        private static int ReadNumber(ReadOnlySpan<byte> format, ref int i)
        {
            var number = 0;
            for (var digits = 0; digits < 2 && i < format.Length && char.IsAsciiDigit((char)format[i]); digits++, i++)
            {
                number = (number * 10) + format[i] - '0';
            }

            return number;
        }
    }
}
