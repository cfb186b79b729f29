using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using RedisTopologies.Hosting;

namespace Hosting.Tests.Publishing;

/// <summary>
/// Compares the published files with recorded baselines. Set <c>PUBLISHING_RECORD=1</c> to regenerate the baselines, and review them before
/// committing.
/// </summary>
/// <remarks>
/// A baseline contains only generated text. The line <c># &lt;source NAME&gt;</c> stands for an exact copy of the source file NAME.
/// The agent and the hashes of scripts are left out, so that editing them doesn't change the baselines.
/// </remarks>
public sealed partial class PublishedFilesTests
{
    private const string RecordVariable = "PUBLISHING_RECORD";
    private const string RuntimeScript = "_runtime.sh";

    /// <summary>The contents of the files that the hosting package copies to its output, by file name.</summary>
    private static readonly Dictionary<string, string> Sources = typeof(EmbeddedFile).Assembly.GetManifestResourceNames()
        .Where(name => Path.GetExtension(name) is ".sh" or ".bicep" or ".yaml" or ".json")
        .ToDictionary(name => name, EmbeddedFile.Read, StringComparer.Ordinal);

    [Theory]
    [InlineData("compose")]
    [InlineData("kubernetes")]
    [InlineData("manifest")]
    public Task Published_files_match_the_baselines(string target) => CompareAsync(target, target, PublishedApp.AddAll);

    [Fact]
    public Task With_only_managed_Redis_azd_creates_the_environment() =>
        CompareAsync("manifest", "manifest-of-managed", builder =>
    {
        var cache = builder.AddRedisSentinel("cache");
        builder.AddProject("api", "../../ApiService/ApiService.csproj", launchProfileName: null).WithReference(cache).WaitFor(cache);
    });

    [Theory]
    [InlineData("compose")]
    [InlineData("kubernetes")]
    [InlineData("manifest")]
    public Task Topologies_that_use_existing_servers_get_no_nodes(string target) =>
        CompareAsync(target, $"{target}-of-existing", builder => PublishedApp.AddAll(builder, useExisting: true));

    [Theory]
    [InlineData("compose")]
    [InlineData("kubernetes")]
    [InlineData("manifest")]
    public Task Every_method_is_either_published_or_reported_in_the_log(string target) =>
        CompareAsync(target, $"{target}-of-every-method", builder => EveryMethod.Add(builder, isForAzure: target == "manifest"));

    [Fact]
    public Task The_log_reports_settings_that_azd_and_managed_Redis_do_not_support() =>
        CompareAsync("manifest", "managed-of-every-method", builder => EveryMethod.Add(builder, isForAzure: true, hasOwnServers: false));

    private static async Task CompareAsync(string target, string baseline, Action<IDistributedApplicationBuilder> configure)
    {
        using var application = new PublishedApp();
        var published = (await application.PublishAsync(target, configure))
            .Where(file => !Path.GetFileName(file.Key).StartsWith("_agent.", StringComparison.Ordinal))
            .ToDictionary(file => file.Key, file => Scrub(AbbreviateSources(file.Value)), StringComparer.Ordinal);
        published.Add("log.txt", application.Log);
        if (Environment.GetEnvironmentVariable(RecordVariable) is "1")
        {
            Record(baseline, published);
        }

        // Include the shared scripts that the recorded files reference.
        var own = Directory.GetFiles(GetDirectory(baseline, ""));
        var text = string.Concat(own.Where(file => Path.GetExtension(file) is ".yaml" or ".json").Select(File.ReadAllText));
        var shared = Directory.EnumerateFiles(GetDirectory(baseline, RuntimeScript))
            .Where(file => text.Contains(Path.GetFileName(file), StringComparison.Ordinal));
        Assert.Equal(
            own.Concat(shared).Order(StringComparer.Ordinal),
            published.Keys.Select(file => GetPath(baseline, file)).Order(StringComparer.Ordinal));
        Assert.All(published, file => Assert.Equal(File.ReadAllText(GetPath(baseline, file.Key)), file.Value));
    }

    private static string AbbreviateSources(string published) =>
        Sources.Aggregate(published, (text, source) => text.Replace(source.Value, $"# <source {source.Key}>\n", StringComparison.Ordinal));

    private static string Scrub(string published) => VariableLines().Replace(AgentText().Replace(published, "<omitted>"), string.Empty);

    /// <summary>Matches the agent and the hashes of scripts.</summary>
    [GeneratedRegex(@"(?<=#agent(-hash)? )[\w+/=]+|(?<=\./nodes/)\w+", RegexOptions.ExplicitCapture, 10_000)]
    private static partial Regex AgentText();

    /// <summary>Matches the agent's runtime configuration, and the references to ConfigMaps that only a larger agent needs.</summary>
    [GeneratedRegex(
        @"^#runtime .*\n|^(?<indent> +)- (configMap:\n +)?name: \S+-scripts-[2-9]\n(\k<indent> .*\n)*",
        RegexOptions.Multiline | RegexOptions.ExplicitCapture,
        10_000)]
    private static partial Regex VariableLines();

    private static void Record(string baseline, IReadOnlyDictionary<string, string> files)
    {
        var folder = GetDirectory(baseline, "");
        if (Directory.Exists(folder))
        {
            Directory.Delete(folder, recursive: true);
        }

        foreach (var (name, text) in files)
        {
            Directory.CreateDirectory(GetDirectory(baseline, name));
            File.WriteAllText(GetPath(baseline, name), text);
        }
    }

    private static string GetPath(string baseline, string file) => Path.Combine(GetDirectory(baseline, file), Path.GetFileName(file));

    /// <summary>Returns the baseline directory for a file. Static files are the same in every test, so they share one directory.</summary>
    private static string GetDirectory(string baseline, string file) => Path.Combine(
        GetSourceDirectory(),
        "Recorded",
        Path.GetFileName(file) is RuntimeScript
            or "managed-redis.bicep" or "managed-redis-size.bicep" or "redis-environment.bicep" or "redis-secrets-backup.bicep"
            ? "scripts"
            : baseline);

    private static string GetSourceDirectory([CallerFilePath] string file = "") => Path.GetDirectoryName(file)!;
}
