using System.IO.Compression;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using NodeAgent.Core.Settings;

namespace RedisTopologies.Hosting.Planning.Agent;

/// <summary>Builds the script that a node runs in a container. It consists of <c>launcher.sh</c>, the settings and the agent.</summary>
internal static class NodeLauncher
{
    /// <summary>
    /// The script arguments that select the readiness check, the liveness check, the check for a completed resize and the sidecar.
    /// </summary>
    public const string Ready = "ready";
    public const string Alive = "alive";
    public const string Resized = "resized";
    public const string Sidecar = "kubernetes";

    /// <summary>
    /// The label of a node's container or pod that says which nodes it can cooperate with. Nodes of version 0.7 and earlier don't have it.
    /// </summary>
    public const string ProtocolLabel = "redis-topologies.protocol";
    public const string Protocol = "1";

    private const string AgentPrefix = "#agent ";

    private const int HashBytes = 4;

    private static readonly JsonSerializerOptions JsonOptions =
        new() { WriteIndented = true, NewLine = "\n", Converters = { new JsonStringEnumConverter() } };

    private static readonly Lazy<string> Agent = new(CompressAgent);

    private static string Hash => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(Agent.Value)), 0, HashBytes);

    /// <summary>Returns the contents of the agent's settings file.</summary>
    public static string WriteSettings(AgentSettings settings) => JsonSerializer.Serialize(settings, JsonOptions);

    /// <summary>Returns the complete script.</summary>
    public static string Write(AgentSettings settings) => WriteHead(settings) + WriteAgent(parts: 1)[0];

    /// <summary>Returns the script without the agent. It includes a hash of the agent, so it changes whenever the agent does.</summary>
    public static string WriteHead(AgentSettings settings) => string.Concat(
        EmbeddedFile.Read("launcher.sh"),
        WriteComments("settings", WriteSettings(settings)),
        WriteComments("runtime", EmbeddedFile.Read("NodeAgent.runtimeconfig.json")),
        WriteComments("agent-hash", Hash));

    /// <summary>Returns the rest of the script, divided into a number of parts. Each part is one line.</summary>
    public static IReadOnlyList<string> WriteAgent(int parts) =>
        [.. Agent.Value.Chunk((Agent.Value.Length + parts - 1) / parts).Select(chunk => $"{AgentPrefix}{new string(chunk)}\n")];

    /// <summary>Returns the smallest number of parts with which no part is longer than a limit.</summary>
    public static int CountParts(int maxLength) => (Agent.Value.Length / (maxLength - AgentPrefix.Length - 1)) + 1;

    /// <summary>Returns the name of the file in which the launcher looks for a part.</summary>
    public static string GetPartFile(string script, int index) => $"{script}.{index + 1}";

    private static string WriteComments(string tag, string text) =>
        string.Concat(text.ReplaceLineEndings("\n").TrimEnd().Split('\n').Select(line => $"#{tag} {line}\n"));

    private static string CompressAgent()
    {
        using var compressed = new MemoryStream();
        using (var assembly = EmbeddedFile.Open("NodeAgent.dll"))
        using (var gzip = new GZipStream(compressed, CompressionLevel.SmallestSize))
        {
            assembly.CopyTo(gzip);
        }

        // Replace the header's operating system with "unknown", so that it doesn't depend on the machine that publishes.
        const int OperatingSystemOffset = 9;
        var bytes = compressed.ToArray();
        bytes[OperatingSystemOffset] = byte.MaxValue;
        return Convert.ToBase64String(bytes);
    }
}
