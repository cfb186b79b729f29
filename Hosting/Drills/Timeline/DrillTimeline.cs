using System.IO.Compression;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace RedisTopologies.Hosting.Drills.Timeline;

/// <summary>Holds everything that a drill has recorded. Every verdict can be computed from it. This type isn't thread-safe.</summary>
/// <remarks>All times are seconds since <see cref="Start"/>. It contains key patterns, but no values or request bodies.</remarks>
internal sealed record DrillTimeline
{
    private const int CurrentVersion = 1;

    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        Converters = { new JsonStringEnumConverter(JsonNamingPolicy.CamelCase) },
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault,
    };

    public int Version { get; init; } = CurrentVersion;

    public DateTimeOffset Start { get; init; }

    /// <summary>Gets the seconds that an app has to recover after a fault.</summary>
    public required double RecoveryTimeout { get; init; }

    /// <summary>Gets the seconds for which an app must behave normally to count as recovered.</summary>
    public required double SettleTime { get; init; }

    /// <summary>Gets or sets the apps that are judged. They don't change after the baseline.</summary>
    public required IReadOnlyList<AppTimeline> Apps { get; set; }

    /// <summary>Gets a value indicating whether the topology replaces a failed primary by itself.</summary>
    public bool FailsOver { get; init; }

    public List<Phase> Phases { get; init; } = [];

    /// <summary>Reads a timeline that <see cref="Save"/> has written.</summary>
    /// <exception cref="InvalidDataException">The timeline has another version.</exception>
    public static DrillTimeline Load(Stream source)
    {
        using var json = new GZipStream(source, CompressionMode.Decompress, leaveOpen: true);
        return JsonSerializer.Deserialize<DrillTimeline>(json, Json) is { Version: CurrentVersion } timeline
            ? timeline
            : throw new InvalidDataException($"The file isn't a drill timeline of version {CurrentVersion}.");
    }

    /// <summary>Writes the timeline as compressed JSON.</summary>
    public void Save(Stream destination)
    {
        using var json = new GZipStream(destination, CompressionLevel.Optimal, leaveOpen: true);
        JsonSerializer.Serialize(json, this, Json);
    }

    /// <summary>Returns the first trial of a scenario, or null if none has begun.</summary>
    public Phase? FindTrial(string scenario) => Phases.Find(phase => phase.Scenario == scenario);

    public IEnumerable<Phase> GetCompleted(PhaseKind kind) => Phases.Where(phase => phase.Kind == kind && phase.End is not null);
}
