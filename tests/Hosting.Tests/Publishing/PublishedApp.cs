using System.Text.RegularExpressions;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using TestServers;

namespace Hosting.Tests.Publishing;

/// <summary>
/// Publishes a test application to a temporary directory. <c>AddAll</c> adds a project and every kind of topology.
/// </summary>
internal sealed class PublishedApp : IDisposable
{
    private readonly TemporaryDirectory _folder = new();
    private readonly RecordedLogs _logs = new();

    /// <summary>Gets the log messages that describe differences between the AppHost and the published application.</summary>
    public string Log =>
        string.Concat(_logs.Entries.Where(line => line.Fields.ContainsKey("Subject")).Select(line => $"{line.Level}: {line.Text}\n"));

    public string GetPath(string file) => Path.Combine(_folder.Path, file);

    /// <summary>
    /// Publishes the application to a target and returns the generated files. This is equivalent to <c>dotnet run --project AppHost --
    /// --publisher TARGET --output-path DIRECTORY</c>.
    /// </summary>
    public async Task<IReadOnlyDictionary<string, string>> PublishAsync(string target, Action<IDistributedApplicationBuilder> configure)
    {
        var builder = TestApplication.NewBuilder("--publisher", target, "--output-path", _folder.Path);
        builder.Services.AddSingleton<ILoggerProvider>(_logs);
        configure(builder);
        await using var application = builder.Build();
        await application.RunAsync();
        return Directory.EnumerateFiles(_folder.Path, "*", SearchOption.AllDirectories)
            .Where(file => !file.Contains("/.aspire", StringComparison.Ordinal) && Path.GetFileName(file) != ".gitignore")
            .ToDictionary(
                file => Path.GetRelativePath(_folder.Path, file), file => StripPathPrefix(File.ReadAllText(file)), StringComparer.Ordinal);
    }

    public static void AddAll(IDistributedApplicationBuilder builder) => AddAll(builder, useExisting: false);

    public static void AddAll(IDistributedApplicationBuilder builder, bool useExisting)
    {
        builder.Configuration["Parameters:greeting"] = "hello";
        var single = builder.AddRedisServer("single").WithPassword(null).WithValkeyImage();
        var pair = builder.AddRedisReplication("pair", replicas: 1).WithPersistence(TimeSpan.FromMinutes(5))
            .WithRedisConfiguration("maxmemory", "100mb");
        var watched = builder.AddRedisSentinel("watched");
        var cluster = builder.AddRedisCluster("cluster");
        var group = builder.AddRedisRaft("group", spareNodes: 1).WithImage("registry.example/raftnode", "1.0");
        var existing = builder.AddRedisReplication("existing").PublishAsConnectionString();
        foreach (var topology in builder.Resources.OfType<RedisTopologyResource>().Where(_ => useExisting).ToArray())
        {
            builder.CreateResourceBuilder(topology).PublishAsConnectionString();
        }

        builder.AddProject("api", "../../ApiService/ApiService.csproj", launchProfileName: null)
            .WithHttpEndpoint(port: 5180, isProxied: false)
            .WithExternalHttpEndpoints()
            .WithEnvironment("GREETING", builder.AddParameter("greeting", secret: true))
            .WithReference(single).WaitFor(single)
            .WithReference(pair).WaitFor(pair)
            .WithReference(watched).WaitFor(watched)
            .WithReference(cluster).WaitFor(cluster)
            .WithReference(group).WaitFor(group)
            .WithReference(existing).WaitFor(existing);
    }

    /// <summary>Removes the directory prefix from project paths in the manifest, because the prefix differs between machines.</summary>
    private static string StripPathPrefix(string text) =>
        Regex.Replace(text, @"""[^""]*/(?=ApiService[/""])", "\"", RegexOptions.None, TimeSpan.FromSeconds(5));

    public void Dispose()
    {
        _folder.Dispose();
        _logs.Dispose();
    }
}
