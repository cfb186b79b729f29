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
    private const int MaxNameLength = 6 * 5;

    private const string Expected = """Send {"key":"...","value":"..."}.""";

    /// <summary>
    /// Parses and validates a request body. Returns <see langword="null"/> and reports the validation errors if the body is invalid.
    /// </summary>
    public static CacheEntry? Parse(ReadOnlyMemory<byte> body, out IReadOnlyList<FieldError> errors)
    {
        if (body.Span.StartsWith(Encoding.UTF8.Preamble))
        {
            body = body[Encoding.UTF8.Preamble.Length..];
        }

        if (body.IsEmpty)
        {
            errors = [new FieldError("body", $"The body is missing. {Expected}")];
            return null;
        }

        var found = new List<FieldError>();
        errors = found;
        try
        {
            var fields = ReadFields(body, found);
            Validate(fields, found);
            return found.Count == 0 ? new CacheEntry(fields.Key!, fields.Value.GetValueOrDefault()) : null;
        }
        catch (JsonException malformed)
        {
            errors =
            [
                new FieldError(
                    "body", $"The body is not valid JSON (line {malformed.LineNumber + 1}, byte {malformed.BytePositionInLine + 1})."),
            ];
            return null;
        }
    }

    private static void Validate(Fields fields, List<FieldError> errors)
    {
        if (errors.Count > 0)
        {
            return;
        }

        if (CacheLimits.ValidateKey(fields.Key) is { } keyError)
        {
            errors.Add(new FieldError("key", keyError));
        }

        if (fields.Value is null)
        {
            errors.Add(new FieldError("value", "The value is missing."));
        }
        else if (fields.Value.Value.Length > CacheLimits.MaxValueBytes)
        {
            errors.Add(new FieldError("value", CacheLimits.ValueTooLong));
        }
    }

    private static Fields ReadFields(ReadOnlyMemory<byte> body, List<FieldError> errors)
    {
        var fields = new Fields();
        var reader = new Utf8JsonReader(body.Span);
        reader.Read();
        if (reader.TokenType != JsonTokenType.StartObject)
        {
            reader.Skip();
            EnsureEnd(ref reader);
            errors.Add(new FieldError("body", $"The body is not a JSON object. {Expected}"));
            return fields;
        }

        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            var isKey = IsNamed(ref reader, "key");
            var isValue = !isKey && IsNamed(ref reader, "value");
            reader.Read();
            if (isKey && TryReadText(ref reader, body, "key", errors, out var key))
            {
                fields.Key = Encoding.UTF8.GetString(key.Value.Span);
            }
            else if (isValue && TryReadText(ref reader, body, "value", errors, out var value))
            {
                fields.Value = value;
            }

            reader.Skip();
        }

        EnsureEnd(ref reader);
        return fields;
    }

    private static bool IsNamed(ref Utf8JsonReader reader, string name) => reader.ValueTextEquals(name)
        || (reader.ValueSpan.Length <= MaxNameLength && name.Equals(reader.GetString(), StringComparison.OrdinalIgnoreCase));

    /// <summary>
    /// Verifies that the JSON document has ended. The reader throws if anything other than whitespace follows the last token.
    /// </summary>
    private static void EnsureEnd(ref Utf8JsonReader reader) => reader.Read();

    private static bool TryReadText(
        ref Utf8JsonReader reader,
        ReadOnlyMemory<byte> body,
        string field,
        List<FieldError> errors,
        [NotNullWhen(true)] out ReadOnlyMemory<byte>? text)
    {
        text = null;
        if (reader.TokenType != JsonTokenType.String)
        {
            errors.Add(new FieldError(field, $"The {field} is not a string."));
            return false;
        }

        // Slice the raw string out of the body, excluding the quotes.
        var raw = body.Slice((int)reader.TokenStartIndex + 1, reader.ValueSpan.Length);
        if (!Utf8.IsValid(raw.Span))
        {
            errors.Add(new FieldError(field, NotUtf8));
            return false;
        }

        if (reader.ValueIsEscaped && !TryUnescape(ref reader, out raw))
        {
            errors.Add(new FieldError(field, NotUtf8));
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
