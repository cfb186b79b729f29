using Microsoft.Extensions.Configuration;
using RedisTopologies.Hosting.Control;
using RedisTopologies.Hosting.Drills.Apps;

namespace RedisTopologies.Hosting.Drills.Confirming;

/// <summary>Finds the services other than Redis that the apps are configured to call.</summary>
internal static class OtherServices
{
    private const int MaxServices = 20;

    private static readonly string[] SettingsFiles = ["appsettings.json", "appsettings.Development.json"];

    /// <summary>Returns the names of resources, connection strings, and remote hosts. The rest of a setting can be secret.</summary>
    public static string[] Find(RunningTopology topology, IReadOnlyList<DrilledApp> apps)
    {
        var resources = topology.Services.Model.Resources
            .Where(resource => resource is IResourceWithConnectionString or not ParameterResource)
            .Select(resource => resource.Name).Intersect(apps.SelectMany(app => app.References))
            .Where(name => topology.Services.GetState(name) is not { IsHidden: true });
        var configured = apps.Select(app => app.Resource).OfType<IResource>()
            .SelectMany(resource => GetSettings(topology, resource)).Select(GetService).OfType<string>();
        var own = apps.Select(app => app.Name).Concat(topology.Plan.Nodes.Select(node => node.Name)).Append(topology.Name);

        // Aspire also sets each connection string under a name that has underscores instead of hyphens.
        static string Normalize(string name) => name.Replace('_', '-').ToUpperInvariant();
        return [.. resources.Concat(configured).ExceptBy(own.Select(Normalize), Normalize).Take(MaxServices)];
    }

    private static string? GetService(KeyValuePair<string, string?> setting) =>
        setting.Key.Split(':') is ["ConnectionStrings", var name] ? name
        : Uri.TryCreate(setting.Value, UriKind.Absolute, out var url) && url is { IsLoopback: false, IsFile: false, Host.Length: > 0 }
            && setting.Key != "$schema" ? url.Host
        : null;

    private static IEnumerable<KeyValuePair<string, string?>> GetSettings(RunningTopology topology, IResource resource)
    {
        var variables = topology.Services.GetState(resource.Name)?.EnvironmentVariables ?? [];
        var files = AppFiles.GetDirectory(resource) is { } directory ? SettingsFiles.Select(file => Path.Join(directory, file)) : [];
        return variables.Where(one => one.IsFromSpec).Select(one => KeyValuePair.Create(one.Name.Replace("__", ":"), one.Value))
            .Concat(files.SelectMany(ReadSettings));
    }

    private static IEnumerable<KeyValuePair<string, string?>> ReadSettings(string path)
    {
        try
        {
            using var file = File.OpenRead(path);
            return new ConfigurationBuilder().AddJsonStream(file).Build().AsEnumerable();
        }
        catch (Exception failure)
            when (failure is IOException or UnauthorizedAccessException or System.Text.Json.JsonException or FormatException)
        {
            // The file is missing or invalid, so it names no services.
            return [];
        }
    }
}
