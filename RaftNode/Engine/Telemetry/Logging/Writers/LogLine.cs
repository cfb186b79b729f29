using System.Buffers;
using System.Globalization;
using System.Text.Json;
using Microsoft.Extensions.Logging;

namespace RaftNode.Telemetry.Logging.Writers;

/// <summary>
/// A line of the log: <c>{"time":"2026-01-01T00:00:00.000Z","level":"notice","event":"Loaded","message":"...","data":{"loaded":10}}</c>.
/// </summary>
internal static class LogLine
{
    /// <summary>The most characters of a text in a line, enough to recognize it. A client's name may be as long as a request.</summary>
    private const int MaxTextCharacters = 1024;

    /// <summary>The name of the message template among the values, as the framework has it.</summary>
    private const string TemplateName = "{OriginalFormat}";

    private static readonly JsonWriterOptions Options =
        new() { Encoder = System.Text.Encodings.Web.JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>The line in UTF-8, with its end.</summary>
    /// <param name="time">The time of the event.</param>
    /// <param name="verbosity">The level of the event, which says how much it matters.</param>
    /// <param name="id">The event.</param>
    /// <param name="message">The event in words for people.</param>
    /// <param name="values">The values in the message, by name; null when there are none.</param>
    /// <param name="problem">The exception that goes with it, or null.</param>
    public static byte[] Format(
        DateTimeOffset time,
        LogVerbosity verbosity,
        EventId id,
        string message,
        IReadOnlyList<KeyValuePair<string, object?>>? values,
        Exception? problem)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(buffer, Options))
        {
            json.WriteStartObject();
            json.WriteString("time"u8, time.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture));
            json.WriteString("level"u8, LogVerbosities.WordOf(verbosity));
            if (id.Name is { } name)
            {
                json.WriteString("event"u8, name);
            }

            json.WriteString("message"u8, Shortened(message));
            WriteData(json, values ?? []);
            if (problem is not null)
            {
                json.WriteString("exception"u8, problem.ToString());
            }

            json.WriteEndObject();
        }

        buffer.Write("\n"u8);
        return buffer.WrittenSpan.ToArray();
    }

    private static void WriteData(Utf8JsonWriter json, IReadOnlyList<KeyValuePair<string, object?>> values)
    {
        var hasBegun = false;
        foreach (var (name, value) in values)
        {
            if (name == TemplateName)
            {
                continue;
            }

            if (!hasBegun)
            {
                json.WriteStartObject("data"u8);
                hasBegun = true;
            }

            json.WritePropertyName(JsonNamingPolicy.CamelCase.ConvertName(name));
            WriteValue(json, value);
        }

        if (hasBegun)
        {
            json.WriteEndObject();
        }
    }

    private static void WriteValue(Utf8JsonWriter json, object? value)
    {
        switch (value)
        {
            case null:
                json.WriteNullValue();
                break;
            case int number:
                json.WriteNumberValue(number);
                break;
            case long number:
                json.WriteNumberValue(number);
                break;
            case double number when double.IsFinite(number):
                json.WriteNumberValue(number);
                break;
            case bool flag:
                json.WriteBooleanValue(flag);
                break;
            default:
                json.WriteStringValue(Shortened(value.ToString() ?? ""));
                break;
        }
    }

    /// <summary>Never cuts a surrogate pair in half, which would give invalid text.</summary>
    private static string Shortened(string text)
    {
        if (text.Length <= MaxTextCharacters)
        {
            return text;
        }

        var kept = char.IsHighSurrogate(text[MaxTextCharacters - 1]) ? MaxTextCharacters - 1 : MaxTextCharacters;
        return $"{text[..kept]}... ({text.Length - kept} more characters)";
    }
}
