using System.Runtime.CompilerServices;

namespace Hosting.Tests.Publishing;

/// <summary>
/// Compares the published files with recorded baselines. Set <c>PUBLISHING_RECORD=1</c> to regenerate the baselines, and review them before
/// committing.
/// </summary>
public sealed class PublishedFilesTests
{
    private const string RecordVariable = "PUBLISHING_RECORD";
    private const string ScriptEnding = ".sh";

    [Theory]
    [InlineData("compose")]
    [InlineData("kubernetes")]
    [InlineData("manifest")]
    public Task What_is_published_is_what_was_recorded(string target) => CompareAsync(target, target, PublishedApp.AddAll);

    [Fact]
    public Task An_application_with_managed_redis_alone_leaves_its_environment_to_azd() =>
        CompareAsync("manifest", "manifest-of-managed", builder =>
    {
        var cache = builder.AddRedisSentinel("cache");
        builder.AddProject("api", "../../ApiService/ApiService.csproj", launchProfileName: null).WithReference(cache).WaitFor(cache);
    });

    /// <summary>
    /// Verifies that an application that was published before topologies had their own nodes keeps using its configured servers.
    /// </summary>
    [Theory]
    [InlineData("compose")]
    [InlineData("kubernetes")]
    [InlineData("manifest")]
    public Task Topologies_with_a_known_connection_string_keep_their_servers(string target) =>
        CompareAsync(target, $"{target}-of-existing", builder =>
    {
        foreach (var name in (string[])["single", "pair", "watched", "cluster", "group"])
        {
            builder.Configuration[$"Parameters:{name}-connectionstring"] = "redis.example:6379,password=known";
        }

        PublishedApp.AddAll(builder);
    });

    [Theory]
    [InlineData("compose")]
    [InlineData("kubernetes")]
    [InlineData("manifest")]
    public Task Every_method_is_published_or_named_in_the_log(string target) =>
        CompareAsync(target, $"{target}-of-every-method", builder => EveryMethod.Add(builder, isForAzure: target == "manifest"));

    [Fact]
    public Task The_log_names_what_azd_and_a_managed_redis_do_not_get() =>
        CompareAsync("manifest", "managed-of-every-method", builder => EveryMethod.Add(builder, isForAzure: true, hasOwnServers: false));

    private static async Task CompareAsync(string target, string record, Action<IDistributedApplicationBuilder> configure)
    {
        using var application = new PublishedApp();
        var published = (await application.PublishAsync(target, configure)).ToDictionary(StringComparer.Ordinal);
        published.Add("log.txt", application.Log);
        if (Environment.GetEnvironmentVariable(RecordVariable) is "1")
        {
            Record(record, published);
        }

        // Include the shared scripts that the recorded files reference.
        var own = Directory.GetFiles(FolderOf(record, ""));
        var text = string.Concat(own.Where(file => Path.GetExtension(file) is ".yaml" or ".json").Select(File.ReadAllText));
        var shared = Directory.EnumerateFiles(FolderOf(record, ScriptEnding))
            .Where(file => text.Contains(Path.GetFileName(file), StringComparison.Ordinal));
        Assert.Equal(
            own.Concat(shared).Order(StringComparer.Ordinal),
            published.Keys.Select(file => PathOf(record, file)).Order(StringComparer.Ordinal));
        Assert.All(published, file => Assert.Equal(File.ReadAllText(PathOf(record, file.Key)), file.Value));
    }

    private static void Record(string record, IReadOnlyDictionary<string, string> files)
    {
        var folder = FolderOf(record, "");
        if (Directory.Exists(folder))
        {
            Directory.Delete(folder, recursive: true);
        }

        foreach (var (name, text) in files)
        {
            Directory.CreateDirectory(FolderOf(record, name));
            File.WriteAllText(PathOf(record, name), text);
        }
    }

    private static string PathOf(string record, string file) => Path.Combine(FolderOf(record, file), Path.GetFileName(file));

    /// <summary>
    /// Returns the baseline directory for a file. Node scripts and static Bicep files are the same in every test, so they share one
    /// directory.
    /// </summary>
    private static string FolderOf(string record, string file) => Path.Combine(
        FolderOfThisFile(),
        "Recorded",
        file.EndsWith(ScriptEnding, StringComparison.Ordinal) || file is "managed-redis.bicep" or "redis-environment.bicep"
            ? "scripts"
            : record);

    private static string FolderOfThisFile([CallerFilePath] string file = "") => Path.GetDirectoryName(file)!;
}
