using System.Buffers;
using System.Globalization;
using System.Text.Json;
using Microsoft.Extensions.Logging;

namespace RaftNode.Telemetry.Logging.Writers;

/// <summary>
/// Formats a log entry as one line of JSON, such as
/// <c>{"time":"2026-01-01T00:00:00.000Z","level":"notice","event":"Loaded","message":"...","data":{"loaded":10}}</c>.
/// </summary>
internal static class LogLine
{
    /// <summary>
    /// The maximum length of a log message or of one of its values, in characters. Longer strings are truncated, because a value such as a
    /// client name can be as long as a request.
    /// </summary>
    private const int MaxTextCharacters = 1024;

    /// <summary>The key under which Microsoft.Extensions.Logging stores the message template in the log state.</summary>
    private const string TemplateName = "{OriginalFormat}";

    private static readonly JsonWriterOptions Options =
        new() { Encoder = System.Text.Encodings.Web.JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>Formats a log entry as UTF-8 JSON, followed by a newline.</summary>
    /// <param name="time">The time of the event.</param>
    /// <param name="verbosity">The log level.</param>
    /// <param name="id">The event ID.</param>
    /// <param name="message">The formatted message.</param>
    /// <param name="values">The named values in the message, or null if there are none.</param>
    /// <param name="exception">The related exception, or null.</param>
    public static byte[] Format(
        DateTimeOffset time,
        LogVerbosity verbosity,
        EventId id,
        string message,
        IReadOnlyList<KeyValuePair<string, object?>>? values,
        Exception? exception)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(buffer, Options))
        {
            json.WriteStartObject();
            json.WriteString("time"u8, time.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture));
            json.WriteString("level"u8, LogVerbosities.GetName(verbosity));
            if (id.Name is { } name)
            {
                json.WriteString("event"u8, name);
            }

            json.WriteString("message"u8, Truncate(message));
            WriteData(json, values ?? []);
            if (exception is not null)
            {
                json.WriteString("exception"u8, exception.ToString());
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
                json.WriteStringValue(Truncate(value.ToString() ?? ""));
                break;
        }
    }

    /// <summary>Truncates a string to the maximum length without splitting a surrogate pair.</summary>
    private static string Truncate(string text)
    {
        if (text.Length <= MaxTextCharacters)
        {
            return text;
        }

        var kept = char.IsHighSurrogate(text[MaxTextCharacters - 1]) ? MaxTextCharacters - 1 : MaxTextCharacters;
        return $"{text[..kept]}... ({text.Length - kept} more characters)";
    }
}
