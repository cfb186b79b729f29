using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using NodeAgent.Core.Messages;

namespace NodeAgent.Host.Channel;

/// <summary>Serializes the messages between agents.</summary>
[JsonSourceGenerationOptions(
    GenerationMode = JsonSourceGenerationMode.Metadata, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault)]
[JsonSerializable(typeof(Request))]
[JsonSerializable(typeof(NodeStatus))]
internal sealed partial class MessageJson : JsonSerializerContext
{
    public static byte[] Write(Request request) => JsonSerializer.SerializeToUtf8Bytes(request, Default.Request);

    public static byte[] Write(NodeStatus status) => JsonSerializer.SerializeToUtf8Bytes(status, Default.NodeStatus);

    public static Request? ReadRequest(byte[] json) => Read(json, Default.Request);

    public static NodeStatus? ReadStatus(byte[] json) => Read(json, Default.NodeStatus);

    private static T? Read<T>(byte[] json, JsonTypeInfo<T> type)
        where T : class
    {
        try
        {
            return JsonSerializer.Deserialize(json, type);
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
