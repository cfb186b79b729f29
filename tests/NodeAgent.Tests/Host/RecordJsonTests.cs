using System.Collections;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using NodeAgent.Core.Messages;
using NodeAgent.Core.Settings;
using NodeAgent.Host.Common;

namespace NodeAgent.Tests.Host;

public sealed class RecordJsonTests
{
    private static readonly JsonSerializerOptions Options = new() { Converters = { new JsonStringEnumConverter() } };

    [Fact]
    public void Every_property_of_the_messages_and_the_settings_is_read_and_written()
    {
        Check<Request>();
        Check<NodeStatus>();
        Check<AgentSettings>();

        static void Check<T>()
            where T : class
        {
            var sample = (T)CreateSample(typeof(T));
            var expected = JsonSerializer.Serialize(sample, Options);
            Assert.Equal(expected, JsonSerializer.Serialize(RecordJson.Read<T>(RecordJson.Write(sample)), Options));
            Assert.Equal(expected, JsonSerializer.Serialize(RecordJson.Read<T>(Encoding.UTF8.GetBytes(expected)), Options));
        }
    }

    [Theory]
    [InlineData("{")]
    [InlineData("[]")]
    [InlineData("""{"Kind":"Other"}""")]
    [InlineData("""{"Replaces":1e99}""")]
    [InlineData("""{"Command":"leave"}""")]
    public void Invalid_json_is_rejected(string json) => Assert.Null(RecordJson.Read<Request>(Encoding.UTF8.GetBytes(json)));

    /// <summary>Creates a value in which nothing has its default.</summary>
    private static object CreateSample(Type type)
    {
        type = Nullable.GetUnderlyingType(type) ?? type;
        object[] simple = ["a \"é\" \\ <\n", true, int.MinValue, long.MaxValue, TimeSpan.FromDays(1.23456)];
        if ((type.IsEnum ? Enum.ToObject(type, 1) : Array.Find(simple, type.IsInstanceOfType)) is { } value)
        {
            return value;
        }

        if (type.GenericTypeArguments is [.., var item] arguments)
        {
            var definition = arguments is [_] ? typeof(List<>) : typeof(Dictionary<,>);
            var collection = Activator.CreateInstance(definition.MakeGenericType(arguments))!;
            (collection as IList)?.Add(CreateSample(item));
            (collection as IDictionary)?.Add("key", CreateSample(item));
            return collection;
        }

        var record = RuntimeHelpers.GetUninitializedObject(type);
        foreach (var property in type.GetProperties(BindingFlags.Instance | BindingFlags.Public).Where(property => property.CanWrite))
        {
            property.SetValue(record, CreateSample(property.PropertyType));
        }

        return record;
    }
}
