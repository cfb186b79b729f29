using System.Text.Json;

namespace Drills;

/// <summary>The apps and planted bugs in <c>tests/apps/Recovery</c>, which the build copies to the output directory.</summary>
internal sealed record Corpus(CorpusApp[] Apps, PlantedBug[] Bugs)
{
    public static string Location { get; } = Path.Combine(AppContext.BaseDirectory, "Recovery");

    public static Corpus Load() =>
        JsonSerializer.Deserialize<Corpus>(File.ReadAllText(Path.Combine(Location, "cases.json")), JsonSerializerOptions.Web)!;

    public CorpusApp GetApp(string name) =>
        Apps.FirstOrDefault(app => app.Name == name) ?? throw new ArgumentException($"There is no app '{name}'.");

    public PlantedBug GetBug(CorpusApp app, string name) =>
        Bugs.FirstOrDefault(bug => bug.Name == name && (bug.AnyApp || bug.App == app.Name))
        ?? throw new ArgumentException($"The app {app.Name} has no bug '{name}'.");

    /// <summary>Returns the bug with the specified name, or all bugs of the app with that name.</summary>
    public PlantedBug[] FindBugs(string name) => Array.FindAll(Bugs, bug => bug.Name == name || bug.App == name) is [_, ..] bugs
        ? bugs
        : throw new ArgumentException($"No bug matches '{name}'.");
}

/// <summary>A correct app. A web app has paths to request, and can have the path of a health check.</summary>
internal sealed record CorpusApp(string Name, string[]? Requests, string? Health);

/// <summary>A bug, with an app and a scenario that trigger it. <c>AnyApp</c> marks a bug in the code that the apps share.</summary>
internal sealed record PlantedBug(string Name, string App, string Scenario, bool AnyApp);
