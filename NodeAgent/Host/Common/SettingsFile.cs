using System.Text.Json;
using System.Text.Json.Serialization;
using NodeAgent.Core.Nodes;
using NodeAgent.Core.Settings;

namespace NodeAgent.Host.Common;

/// <summary>Reads the settings that the launcher unpacks.</summary>
[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata, UseStringEnumConverter = true)]
[JsonSerializable(typeof(AgentSettings))]
internal sealed partial class SettingsFile : JsonSerializerContext
{
    /// <summary>Reads settings.json in a directory.</summary>
    /// <exception cref="StartException">The file is missing or invalid.</exception>
    public static AgentSettings Read(string directory)
    {
        var path = Path.Combine(directory, "settings.json");
        try
        {
            return JsonSerializer.Deserialize(File.ReadAllBytes(path), Default.AgentSettings) ?? throw new JsonException("It's null.");
        }
        catch (Exception exception) when (exception is JsonException || SmallFile.IsFailure(exception))
        {
            throw new StartException($"failed to read {path}. Publish the topology again. {exception.Message}");
        }
    }
}
