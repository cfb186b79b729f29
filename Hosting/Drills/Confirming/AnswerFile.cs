using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace RedisTopologies.Hosting.Drills.Confirming;

/// <summary>Reads and writes the file in which users keep their answer.</summary>
internal static class AnswerFile
{
    /// <summary>The maximum size of the file. The largest question takes a small fraction of it.</summary>
    private const int MaxBytes = 1024 * 1024;

    /// <summary>The JSON conventions. A misspelled or repeated name is an error, because it could hide a denial.</summary>
    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        ReadCommentHandling = JsonCommentHandling.Skip,
        AllowTrailingCommas = true,
        AllowDuplicateProperties = false,
        UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
        WriteIndented = true,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    /// <summary>Returns the saved answer, or an empty one if there is no file.</summary>
    /// <exception cref="DistributedApplicationException">The file can't be read or is invalid.</exception>
    public static DrillAnswer Read(string path)
    {
        const string advice = "Correct the file, or delete it to be asked again.";
        try
        {
            return !File.Exists(path) ? new()
                : new FileInfo(path).Length > MaxBytes
                    ? throw new DistributedApplicationException($"{path} is larger than {MaxBytes >> 20} MiB. {advice}")
                : JsonSerializer.Deserialize<DrillAnswer>(File.ReadAllText(path), Json) is { Version: DrillAnswer.CurrentVersion } answer
                    ? answer
                : throw new DistributedApplicationException(
                    $"{path} isn't an answer file of version {DrillAnswer.CurrentVersion}. {advice}");
        }
        catch (JsonException failure)
        {
            throw new DistributedApplicationException(
                $"{path} is invalid in line {failure.LineNumber + 1}, at {failure.Path}. It must be JSON that has a version, "
                + $"and in which each answer appears once and is true, false, or null. {advice}",
                failure);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw new DistributedApplicationException($"{path} can't be read. {failure.Message}", failure);
        }
    }

    /// <summary>Saves the answer to a question. Returns the reason that it couldn't be saved, or null.</summary>
    public static string? TryWrite(string path, DrillAnswer answer, DrillQuestion question)
    {
        // Omit the null properties that weren't part of the question, because the user is told to fill in every null.
        var asked = question.Actions.Select(action => action.Kind.ToString()).ToHashSet(StringComparer.OrdinalIgnoreCase);
        var properties = JsonSerializer.SerializeToNode(answer, Json)!.AsObject()
            .Where(property => property.Value is not null || asked.Contains(property.Key)).ToDictionary();
        try
        {
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            File.WriteAllText(path, JsonSerializer.Serialize(properties, Json) + Environment.NewLine);
            return null;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return failure.Message.TrimEnd('.');
        }
    }
}
