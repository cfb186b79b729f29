using System.Buffers;
using System.Collections;
using System.Collections.Concurrent;
using System.Globalization;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;

namespace NodeAgent.Host.Common;

/// <summary>Converts records to and from JSON, by copying the fields of their automatic properties. It omits default values.</summary>
/// <remarks><see cref="JsonSerializer"/> would make every node compile about 900 more methods when it starts.</remarks>
internal static class RecordJson
{
    private static readonly ConcurrentDictionary<Type, Property[]> Properties = new();

    public static byte[] Write(object record)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(buffer))
        {
            Write(writer, record);
        }

        return buffer.WrittenSpan.ToArray();
    }

    /// <summary>Returns a record, or null if the JSON is invalid. Unknown properties are ignored.</summary>
    /// <param name="json">The JSON text.</param>
    /// <param name="target">The instance to fill, whose values apply to missing properties, or null to create one.</param>
    public static T? Read<T>(byte[] json, T? target = null)
        where T : class
    {
        try
        {
            using var document = JsonDocument.Parse(json);
            return (T)Fill(target ?? RuntimeHelpers.GetUninitializedObject(typeof(T)), document.RootElement);
        }
        catch (Exception exception)
            when (exception is JsonException or InvalidOperationException or FormatException or ArgumentException or OverflowException)
        {
            return null;
        }
    }

    private static void Write(Utf8JsonWriter writer, object? value)
    {
        switch (value)
        {
            case null:
                writer.WriteNullValue();
                break;
            case string or Enum or TimeSpan:
                writer.WriteStringValue(value.ToString());
                break;
            case bool flag:
                writer.WriteBooleanValue(flag);
                break;
            case int or long:
                writer.WriteNumberValue(Convert.ToInt64(value, CultureInfo.InvariantCulture));
                break;
            case IDictionary entries:
                writer.WriteStartObject();
                foreach (string key in entries.Keys)
                {
                    writer.WritePropertyName(key);
                    Write(writer, entries[key]);
                }

                writer.WriteEndObject();
                break;
            case IEnumerable items:
                writer.WriteStartArray();
                foreach (var item in items)
                {
                    Write(writer, item);
                }

                writer.WriteEndArray();
                break;
            default:
                writer.WriteStartObject();
                foreach (var property in GetProperties(value.GetType()))
                {
                    if (property.Field.GetValue(value) is { } member && !member.Equals(property.Default))
                    {
                        writer.WritePropertyName(property.Name);
                        Write(writer, member);
                    }
                }

                writer.WriteEndObject();
                break;
        }
    }

    private static object? Read(JsonElement json, Type type)
    {
        type = Nullable.GetUnderlyingType(type) ?? type;
        return json.ValueKind == JsonValueKind.Null ? null
            : type == typeof(string) ? json.GetString()
            : type == typeof(bool) ? json.GetBoolean()
            : type == typeof(int) ? json.GetInt32()
            : type == typeof(long) ? json.GetInt64()
            : type == typeof(TimeSpan) ? TimeSpan.ParseExact(json.GetString()!, "c", CultureInfo.InvariantCulture)
            : type.IsEnum ? Enum.Parse(type, json.GetString()!)
            : type.GenericTypeArguments is [var item] ? ReadList(json, item)
            : type.GenericTypeArguments is [_, var value] ? ReadDictionary(json, value)
            : Fill(RuntimeHelpers.GetUninitializedObject(type), json);
    }

    private static Array ReadList(JsonElement json, Type type)
    {
        var items = Array.CreateInstance(type, json.GetArrayLength());
        var index = 0;
        foreach (var item in json.EnumerateArray())
        {
            items.SetValue(Read(item, type), index++);
        }

        return items;
    }

    private static IDictionary ReadDictionary(JsonElement json, Type type)
    {
        var entries = (IDictionary)Activator.CreateInstance(typeof(Dictionary<,>).MakeGenericType(typeof(string), type))!;
        foreach (var entry in json.EnumerateObject())
        {
            entries[entry.Name] = Read(entry.Value, type);
        }

        return entries;
    }

    private static object Fill(object record, JsonElement json)
    {
        foreach (var property in GetProperties(record.GetType()))
        {
            if (json.TryGetProperty(property.Name, out var value))
            {
                property.Field.SetValue(record, Read(value, property.Field.FieldType));
            }
        }

        return record;
    }

    private static Property[] GetProperties(Type type) =>
        Properties.GetOrAdd(type, static type => type.Assembly == typeof(Property).Assembly
            ? [.. type.GetFields(BindingFlags.Instance | BindingFlags.NonPublic).Select(field => new Property(field))]
            : throw new NotSupportedException($"A message or a setting can't have the type {type}."));

    private sealed class Property(FieldInfo backingField)
    {
        public FieldInfo Field { get; } = backingField;

        /// <summary>Gets the name of the property, which the name of its field has in angle brackets.</summary>
        public string Name { get; } = backingField.Name.TrimStart('<').Split('>')[0];

        public object? Default { get; } = backingField.FieldType.IsValueType ? Activator.CreateInstance(backingField.FieldType) : null;
    }
}
