using System.Text.RegularExpressions;
using System.Xml.Linq;

namespace Tidy.Tests;

/// <summary>
/// Enforces the layering rules. Projects are checked by their references, and directories by the namespaces and types that their files use.
/// </summary>
public sealed class LayeringTests
{
    /// <summary>The projects that each project is allowed to reference. ARCHITECTURE.md describes the design.</summary>
    private static readonly Dictionary<string, string[]> ProjectReferences = new()
    {
        ["RedisLib.Resp"] = [],
        ["RedisLib"] = ["RedisLib.Resp"],
        ["ServiceDefaults"] = [],
        ["HealthChecks"] = [],
        ["Resilience"] = ["HealthChecks"],
        ["ApiService"] = ["HealthChecks", "RedisLib", "ServiceDefaults"],
        // Hosting references RaftNode only to bundle the executable, and doesn't use its types.
        ["StartupHook"] = [],
        ["Hosting"] = ["RedisLib", "RaftNode", "StartupHook", "NodeAgent"],
        ["Testing"] = ["Hosting", "RaftNode.Engine"],
        ["Storefront"] = ["Resilience", "ServiceDefaults"],
        ["AppHost"] = ["Hosting", "ApiService", "Storefront", "RaftNode"],
        ["RaftNode.Engine"] = ["RedisLib.Resp"],
        ["RaftNode"] = ["RaftNode.Engine"],
    };

    /// <summary>
    /// The directory that has one subdirectory for each server feature. The files at its top level are shared by all features.
    /// </summary>
    private const string FeatureFolders = "RaftNode/Engine/Server/Features/";

    /// <summary>The only file that is allowed to reference every feature.</summary>
    private const string FeatureList = $"{FeatureFolders}FeatureList.cs";

    /// <summary>The identifiers that are forbidden in each directory, and the reason for each rule.</summary>
    private static readonly (string Folder, string[] Forbidden, string Reason)[] FolderRules =
    [
        ("Resp/", ["System.Net", "Socket", "TimeProvider", "Stopwatch", "Task", "Thread", "Random", "ILogger", "File."],
            "the RESP codec must be pure, with no I/O, clock, threads or randomness"),
        .. from folder in new[] { "Timeline", "Baselines", "Checks", "Advice", "Judging" }
           let forbidden = new[] { "System.Net", "Socket", "TimeProvider", "DrillClock", "Task", "Thread", "Random", "ILogger", "File." }
           select ($"Hosting/Drills/{folder}/", forbidden, "a drill's verdict must depend only on its timeline"),
        ("Testing/Exploring/Search/", ["System.Net", "Socket", "TimeProvider", "Stopwatch", "Task", "Thread", "Random", "ILogger", "File."],
            "the explorer's search must depend only on the recorded steps"),
        ("RedisLib/Slots/", ["System.Net", "Socket", "TimeProvider", "Stopwatch", "Task", "Thread", "Random", "ILogger", "File."],
            "slot calculations must be pure, with no I/O, clock, threads or randomness"),
        ("RedisLib/Slots/", ["RedisLib.Connections", "RedisLib.Routing", "RedisLib.Modes", "RedisLib.Administration", "RedisLib.Telemetry"],
            "slot code parses replies and must not send requests"),
        ("RedisLib/Connections/", ["RedisLib.Routing", "RedisLib.Modes", "RedisLib.Administration", "RedisLib.Slots"],
            "a connection talks to one node and must not depend on the topology"),
        ("RedisLib/NearCaching/", ["RedisLib.Routing", "RedisLib.Modes", "RedisLib.Administration"],
            "a near cache receives its masters and protocol from the caller"),
        ("RedisLib/Administration/", ["RedisLib.Routing"],
            "topology administration must not depend on client routing"),
        ("RedisLib/Routing/", ["RedisLib.Modes"],
            "routing must work the same way in every mode"),
        ("RedisLib/Caching/",
            ["RedisLib.Connections", "RedisLib.Routing", "RedisLib.Modes", "RedisLib.Administration", "RedisLib.Slots", "RedisLib.Locks"],
            "caches must use the same connection API as apps so that they work in every mode"),
        ("RedisLib/Locks/",
            ["RedisLib.Connections", "RedisLib.Routing", "RedisLib.Modes", "RedisLib.Administration", "RedisLib.Slots", "RedisLib.Caching"],
            "locks must use the same connection API as apps so that they work in every mode"),
        ("RaftNode/Engine/Store/",
            [
                "System.Net", "Socket", "TimeProvider", "Stopwatch", "Task", "Thread", "ILogger", "File.", "RaftNode.Persistence",
                "RaftNode.Commands", "RaftNode.Server", "RaftNode.Network",
            ],
            "the store must only manage memory and must receive the current time from the caller"),
        ("RaftNode/Engine/Lua/",
            [
                "System.Net", "Socket", "TimeProvider", "Stopwatch", "System.Threading", "ILogger", "File.", "RaftNode.Persistence",
                "RaftNode.Commands", "RaftNode.Server", "RaftNode.Network",
            ],
            "the Lua runtime must access the server only through what the caller passes in"),
        ("RaftNode/Engine/Commands/",
            [
                "System.Net", "Socket", "TimeProvider", "Stopwatch", "Task", "Thread", "ILogger", "File.", "RaftNode.Persistence.Files",
                "RaftNode.Server", "RaftNode.Network",
            ],
            "commands must be deterministic so that they give the same result on every node"),
        ("RaftNode/Engine/Acl/", ["System.Net", "Socket", "TimeProvider", "Task", "Thread", "ILogger", "File.", "RaftNode.Server"],
            "an ACL check must depend only on the user and the request"),
        ("RaftNode/Engine/Raft/Core/",
            [
                "System.Net", "Socket", "TimeProvider", "Stopwatch", "DateTime", "Task", "Thread", "Random.Shared", "new Random", "ILogger",
                "File.", "RaftNode.Store", "RaftNode.Commands", "RaftNode.Persistence", "RaftNode.Raft.Wal", "RaftNode.Raft.Host",
                "RaftNode.Telemetry", "RaftNode.Server",
            ],
            "the Raft core must be deterministic, with no direct access to a clock, randomness, disk or network"),
        ("RaftNode/Engine/Persistence/Rdb/",
            [
                "System.Net", "Socket", "TimeProvider", "Stopwatch", "Task", "Thread", "ILogger", "File.", "RaftNode.Persistence.Files",
                "RaftNode.Commands", "RaftNode.Server",
            ],
            "the RDB codec must only convert between bytes and data"),
        ("RaftNode/Engine/Persistence/Snapshots/",
            ["System.Net", "Socket", "ILogger", "File.", "RaftNode.Persistence.Files", "RaftNode.Persistence.Aof"],
            "a snapshot must write to the destination that the caller provides"),
        ("RaftNode/Engine/Telemetry/Logging/",
            ["RaftNode.Commands", "RaftNode.Persistence", "RaftNode.Server", "RaftNode.Store", "RaftNode.Network"],
            "logging must not depend on the components that use it"),
        ("RaftNode/Engine/Raft/Wal/",
            [
                "Socket", "ILogger", "RaftNode.Store", "RaftNode.Raft.Transport", "RaftNode.Persistence.Aof", "RaftNode.Persistence.Rdb",
                "RaftNode.Commands", "RaftNode.Server", "RaftNode.Network",
            ],
            "the write-ahead log must store entries without interpreting them"),
        ("RaftNode/Engine/Persistence/", ["RaftNode.Commands", "RaftNode.Server", "RaftNode.Network"],
            "persistence must not depend on commands, the server or networking"),
        ("RaftNode/Engine/Network/",
            ["RaftNode.Commands", "RaftNode.Telemetry", "RaftNode.Persistence", "RaftNode.Raft", "RaftNode.Server", "RaftNode.Store"],
            "the network layer transfers bytes and must not depend on higher layers"),
        ("RaftNode/Engine/Backups/", ["RaftNode.Server", "RaftNode.Store"],
            "backups must treat entries and snapshots as opaque data"),
        ("RaftNode/Engine/Raft/Host/", ["RaftNode.Server", "RaftNode.Store"],
            "the Raft host must treat entries and snapshots as opaque data"),
        ("RaftNode/Engine/Raft/Transport/",
            [
                "RaftNode.Commands", "RaftNode.Persistence", "RaftNode.Server", "RaftNode.Store", "RaftNode.Raft.Core.RaftCore",
                "RaftNode.Raft.Wal",
            ],
            "the transport delivers messages and must leave their handling to higher layers"),
        ("RaftNode/Engine/Raft/Transport/Framing/",
            [
                "System.Net", "Socket", "TimeProvider", "Stopwatch", "Task", "Thread", "Random", "ILogger", "RaftNode.Network",
                "RaftNode.Raft.Core",
            ],
            "framing must not depend on the source of the bytes or on the message types"),
        ("RaftNode/Engine/Raft/Transport/Handshakes/",
            ["System.Net", "Socket", "TimeProvider", "Stopwatch", "Task", "Thread", "Random", "ILogger", "RaftNode.Network"],
            "a handshake must depend only on frames and on random values that the caller provides"),
        ("RaftNode/Engine/Raft/Transport/Codec/",
            ["System.Net", "Socket", "TimeProvider", "Stopwatch", "Task", "Thread", "Random", "ILogger", "RaftNode.Network"],
            "the codec must only convert between bytes and messages"),
        ("RaftNode/Engine/Raft/Transport/Sending/",
            ["System.Net", "Socket", "TimeProvider", "Stopwatch", "Task", "Thread", "Random", "ILogger", "RaftNode.Network"],
            "send queues must depend only on counts and limits"),
    ];

    [Fact]
    public void A_project_references_only_the_projects_below_it()
    {
        foreach (var (project, allowed) in ProjectReferences)
        {
            var file = Repository.Files.First(path => Path.GetFileName(path) == $"{project}.csproj");
            var references = XDocument.Parse(Repository.Read(file))
                .Descendants("ProjectReference")
                .Select(reference => Path.GetFileNameWithoutExtension(reference.Attribute("Include")!.Value.Replace('\\', '/')));

            Assert.Empty(references.Except(allowed).Select(reference => $"{project} may not reference {reference}"));
        }
    }

    [Fact]
    public void Every_directory_rule_applies_to_at_least_one_file() =>
        Assert.All(FolderRules, rule => Assert.NotEmpty(Repository.CSharp(rule.Folder)));

    [Fact]
    public void A_directory_uses_only_the_dependencies_allowed_for_its_layer()
    {
        var violations =
            from rule in FolderRules
            from file in Repository.CSharp(rule.Folder)
            let code = Repository.ReadCode(file)
            from word in rule.Forbidden
            where Regex.IsMatch(
                code, $@"(?<![\w.]){Regex.Escape(word)}(?!\w)|\b{Regex.Escape(word)}\.", RegexOptions.None, TimeSpan.FromSeconds(5))
            select $"{file} must not use {word} because {rule.Reason}";

        Assert.Empty(violations);
    }

    [Fact]
    public void A_server_feature_is_referenced_only_by_the_feature_list()
    {
        var features = Repository.CSharp(FeatureFolders)
            .Select(file => file[FeatureFolders.Length..].Split('/'))
            .Where(path => path.Length > 1)
            .Select(path => path[0])
            .Distinct()
            .ToList();
        var violations =
            from file in Repository.CSharp("RaftNode/Engine/")
            where file != FeatureList
            let code = Repository.ReadCode(file)
            from feature in features
            where !file.StartsWith($"{FeatureFolders}{feature}/", StringComparison.Ordinal)
            where Regex.IsMatch(code, $@"\bFeatures\.{feature}\b", RegexOptions.None, TimeSpan.FromSeconds(5))
            select $"{file} references the {feature} feature. Features must communicate through ServerContext.";

        Assert.NotEmpty(features);
        Assert.Empty(violations);
    }

    /// <summary>
    /// Types in a parent namespace need no using directive, so <see cref="DependencyCycleTests"/> can't detect a cycle that goes through
    /// them.
    /// </summary>
    [Fact]
    public void No_server_subdirectory_references_a_type_in_the_server_root()
    {
        var byDepth = Repository.CSharp("RaftNode/Engine/Server/").ToLookup(file => file.Split('/').Length == 4);
        var rootTypes = $@"\b({string.Join('|', byDepth[true].Select(Path.GetFileNameWithoutExtension))})\b";

        Assert.DoesNotContain(
            byDepth[false], file => Regex.IsMatch(Repository.ReadCode(file), rootTypes, RegexOptions.None, TimeSpan.FromSeconds(5)));
    }

    [Fact]
    public void No_source_file_uses_conditional_compilation()
    {
        var violations = Repository.CSharp()
            .Where(file => Repository.Lines(file).Any(line => line.StartsWith("#if", StringComparison.Ordinal)));

        Assert.Empty(violations);
    }
}
