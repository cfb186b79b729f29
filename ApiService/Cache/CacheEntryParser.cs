using System.Diagnostics.CodeAnalysis;
using System.Text;
using System.Text.Json;
using System.Text.Unicode;
using ApiService.Problems;

namespace ApiService.Cache;

/// <summary>Parses a UTF-8 request body of the form <c>{"key":"...","value":"..."}</c>.</summary>
/// <remarks>
/// A value without escape sequences is returned as a slice of the body, because deserializing it through a <see cref="string"/> would
/// allocate four times its length. As elsewhere in ASP.NET Core, property names are case-insensitive, unknown properties are ignored, and
/// the last duplicate property wins.
/// </remarks>
internal static class CacheEntryParser
{
    private const string NotUtf8 = "The text is not valid Unicode.";
    /// <summary>
    /// The maximum length of a known property name in bytes, reached when every letter of <c>value</c> is escaped (<c>\u0076</c>).
    /// </summary>
    private const int LongestName = 6 * 5;

    private const string Expected = """Send {"key":"...","value":"..."}.""";

    /// <summary>
    /// Parses and validates a request body. Returns <see langword="null"/> and reports the validation errors if the body is invalid.
    /// </summary>
    public static CacheEntry? Parse(ReadOnlyMemory<byte> body, out IReadOnlyList<FieldProblem> problems)
    {
        if (body.Span.StartsWith(Encoding.UTF8.Preamble))
        {
            body = body[Encoding.UTF8.Preamble.Length..];
        }

        if (body.IsEmpty)
        {
            problems = [new FieldProblem("body", $"The body is missing. {Expected}")];
            return null;
        }

        var found = new List<FieldProblem>();
        problems = found;
        try
        {
            var fields = ReadFields(body, found);
            Require(fields, found);
            return found.Count == 0 ? new CacheEntry(fields.Key!, fields.Value.GetValueOrDefault()) : null;
        }
        catch (JsonException malformed)
        {
            problems =
            [
                new FieldProblem(
                    "body", $"The body is not valid JSON (line {malformed.LineNumber + 1}, byte {malformed.BytePositionInLine + 1})."),
            ];
            return null;
        }
    }

    private static void Require(Fields fields, List<FieldProblem> problems)
    {
        if (problems.Count > 0)
        {
            return;
        }

        if (CacheLimits.KeyProblem(fields.Key) is { } keyProblem)
        {
            problems.Add(new FieldProblem("key", keyProblem));
        }

        if (fields.Value is null)
        {
            problems.Add(new FieldProblem("value", "The value is missing."));
        }
        else if (fields.Value.Value.Length > CacheLimits.MaxValueBytes)
        {
            problems.Add(new FieldProblem("value", CacheLimits.ValueTooLong));
        }
    }

    private static Fields ReadFields(ReadOnlyMemory<byte> body, List<FieldProblem> problems)
    {
        var fields = new Fields();
        var reader = new Utf8JsonReader(body.Span);
        reader.Read();
        if (reader.TokenType != JsonTokenType.StartObject)
        {
            reader.Skip();
            EnsureEnd(ref reader);
            problems.Add(new FieldProblem("body", $"The body is not a JSON object. {Expected}"));
            return fields;
        }

        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            var isKey = IsNamed(ref reader, "key");
            var isValue = !isKey && IsNamed(ref reader, "value");
            reader.Read();
            if (isKey && TryReadText(ref reader, body, "key", problems, out var key))
            {
                fields.Key = Encoding.UTF8.GetString(key.Value.Span);
            }
            else if (isValue && TryReadText(ref reader, body, "value", problems, out var value))
            {
                fields.Value = value;
            }

            reader.Skip();
        }

        EnsureEnd(ref reader);
        return fields;
    }

    private static bool IsNamed(ref Utf8JsonReader reader, string name) => reader.ValueTextEquals(name)
        || (reader.ValueSpan.Length <= LongestName && name.Equals(reader.GetString(), StringComparison.OrdinalIgnoreCase));

    /// <summary>
    /// Verifies that the JSON document has ended. The reader throws if anything other than whitespace follows the last token.
    /// </summary>
    private static void EnsureEnd(ref Utf8JsonReader reader) => reader.Read();

    private static bool TryReadText(
        ref Utf8JsonReader reader,
        ReadOnlyMemory<byte> body,
        string field,
        List<FieldProblem> problems,
        [NotNullWhen(true)] out ReadOnlyMemory<byte>? text)
    {
        text = null;
        if (reader.TokenType != JsonTokenType.String)
        {
            problems.Add(new FieldProblem(field, $"The {field} is not a string."));
            return false;
        }

        // Slice the raw string out of the body, excluding the quotes.
        var raw = body.Slice((int)reader.TokenStartIndex + 1, reader.ValueSpan.Length);
        if (!Utf8.IsValid(raw.Span))
        {
            problems.Add(new FieldProblem(field, NotUtf8));
            return false;
        }

        if (reader.ValueIsEscaped && !TryUnescape(ref reader, out raw))
        {
            problems.Add(new FieldProblem(field, NotUtf8));
            return false;
        }

        text = raw;
        return true;
    }

    private static bool TryUnescape(ref Utf8JsonReader reader, out ReadOnlyMemory<byte> text)
    {
        // Unescaping never makes a string longer.
        var unescaped = new byte[reader.ValueSpan.Length];
        try
        {
            text = unescaped.AsMemory(0, reader.CopyString(unescaped));
            return true;
        }
        catch (InvalidOperationException)
        {
            // The reader throws this exception for an unpaired surrogate, such as \ud800.
            text = default;
            return false;
        }
    }

    private struct Fields
    {
        public string? Key;
        public ReadOnlyMemory<byte>? Value;
    }
}
