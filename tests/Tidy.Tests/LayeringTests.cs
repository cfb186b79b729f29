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
        ["ApiService"] = ["RedisLib", "ServiceDefaults"],
        // Hosting references RaftNode only to bundle the executable, and doesn't use its types.
        ["Hosting"] = ["RedisLib", "RaftNode"],
        ["Testing"] = ["Hosting", "RaftNode.Engine"],
        ["AppHost"] = ["Hosting", "ApiService", "RaftNode"],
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
            "the codec is pure: bytes in, values out"),
        ("RedisLib/Slots/", ["System.Net", "Socket", "TimeProvider", "Stopwatch", "Task", "Thread", "Random", "ILogger", "File."],
            "slot arithmetic is pure"),
        ("RedisLib/Slots/", ["RedisLib.Connections", "RedisLib.Routing", "RedisLib.Modes", "RedisLib.Administration", "RedisLib.Telemetry"],
            "slot arithmetic reads replies and asks nobody"),
        ("RedisLib/Connections/", ["RedisLib.Routing", "RedisLib.Modes", "RedisLib.Administration", "RedisLib.Slots"],
            "a connection knows one node, not the topology"),
        ("RedisLib/NearCaching/", ["RedisLib.Routing", "RedisLib.Modes", "RedisLib.Administration"],
            "a near cache is told its masters and its protocol"),
        ("RedisLib/Administration/", ["RedisLib.Routing"],
            "forming a topology does not need the client that uses it"),
        ("RedisLib/Routing/", ["RedisLib.Modes"],
            "a call finds its node in the same way in all modes"),
        ("RedisLib/Caching/", ["RedisLib.Connections", "RedisLib.Routing", "RedisLib.Modes", "RedisLib.Administration", "RedisLib.Slots", "RedisLib.Locks"],
            "caches use a connection as any application does, so that they work in all modes"),
        ("RedisLib/Locks/", ["RedisLib.Connections", "RedisLib.Routing", "RedisLib.Modes", "RedisLib.Administration", "RedisLib.Slots", "RedisLib.Caching"],
            "locks use a connection as any application does, so that they work in all modes"),
        ("RaftNode/Engine/Store/", ["System.Net", "Socket", "TimeProvider", "Stopwatch", "Task", "Thread", "ILogger", "File.", "RaftNode.Persistence", "RaftNode.Commands", "RaftNode.Server", "RaftNode.Network"],
            "the store is pure: it is told the time and owns nothing but memory"),
        ("RaftNode/Engine/Lua/", ["System.Net", "Socket", "TimeProvider", "Stopwatch", "System.Threading", "ILogger", "File.", "RaftNode.Persistence", "RaftNode.Commands", "RaftNode.Server", "RaftNode.Network"],
            "a script knows nothing of the server but what it is given"),
        ("RaftNode/Engine/Commands/", ["System.Net", "Socket", "TimeProvider", "Stopwatch", "Task", "Thread", "ILogger", "File.", "RaftNode.Persistence.Files", "RaftNode.Server", "RaftNode.Network"],
            "a command gives the same result wherever and whenever it is applied"),
        ("RaftNode/Engine/Acl/", ["System.Net", "Socket", "TimeProvider", "Task", "Thread", "ILogger", "File.", "RaftNode.Server"],
            "a verdict is a function of a user and a request"),
        ("RaftNode/Engine/Raft/Core/", ["System.Net", "Socket", "TimeProvider", "Stopwatch", "DateTime", "Task", "Thread", "Random.Shared", "new Random", "ILogger", "File.", "RaftNode.Store", "RaftNode.Commands", "RaftNode.Persistence", "RaftNode.Raft.Wal", "RaftNode.Raft.Host", "RaftNode.Telemetry", "RaftNode.Server"],
            "consensus is a function of what it is told: no clock, chance, disk or network of its own"),
        ("RaftNode/Engine/Persistence/Rdb/", ["System.Net", "Socket", "TimeProvider", "Stopwatch", "Task", "Thread", "ILogger", "File.", "RaftNode.Persistence.Files", "RaftNode.Commands", "RaftNode.Server"],
            "a format is a function of bytes and data"),
        ("RaftNode/Engine/Persistence/Snapshots/", ["System.Net", "Socket", "ILogger", "File.", "RaftNode.Persistence.Files", "RaftNode.Persistence.Aof"],
            "a snapshot writes to what it is given"),
        ("RaftNode/Engine/Telemetry/Logging/", ["RaftNode.Commands", "RaftNode.Persistence", "RaftNode.Server", "RaftNode.Store", "RaftNode.Network"],
            "what is logged is told from above"),
        ("RaftNode/Engine/Raft/Wal/", ["Socket", "ILogger", "RaftNode.Store", "RaftNode.Raft.Transport", "RaftNode.Persistence.Aof", "RaftNode.Persistence.Rdb", "RaftNode.Commands", "RaftNode.Server", "RaftNode.Network"],
            "the log keeps what consensus gives it, whatever it means"),
        ("RaftNode/Engine/Persistence/", ["RaftNode.Commands", "RaftNode.Server", "RaftNode.Network"],
            "files hold data; commands and clients are above them"),
        ("RaftNode/Engine/Network/", ["RaftNode.Commands", "RaftNode.Telemetry", "RaftNode.Persistence", "RaftNode.Raft", "RaftNode.Server", "RaftNode.Store"],
            "sockets and pollers know bytes; whose they are is known above"),
        ("RaftNode/Engine/Backups/", ["RaftNode.Server", "RaftNode.Store"],
            "a backup copies entries and snapshots; what is in them is the server's"),
        ("RaftNode/Engine/Raft/Host/", ["RaftNode.Server", "RaftNode.Store"],
            "consensus is about entries and snapshots; what is in them is the server's"),
        ("RaftNode/Engine/Raft/Transport/", ["RaftNode.Commands", "RaftNode.Persistence", "RaftNode.Server", "RaftNode.Store", "RaftNode.Raft.Core.RaftMember", "RaftNode.Raft.Wal"],
            "a transport carries messages; what follows from them is decided above"),
        ("RaftNode/Engine/Raft/Transport/Framing/", ["System.Net", "Socket", "TimeProvider", "Stopwatch", "Task", "Thread", "Random", "ILogger", "RaftNode.Network", "RaftNode.Raft.Core"],
            "frames are found in bytes, wherever those come from"),
        ("RaftNode/Engine/Raft/Transport/Handshakes/", ["System.Net", "Socket", "TimeProvider", "Stopwatch", "Task", "Thread", "Random", "ILogger", "RaftNode.Network"],
            "a handshake is a function of frames and of what was chosen by chance for it"),
        ("RaftNode/Engine/Raft/Transport/Codec/", ["System.Net", "Socket", "TimeProvider", "Stopwatch", "Task", "Thread", "Random", "ILogger", "RaftNode.Network"],
            "a codec is a function of bytes and messages"),
        ("RaftNode/Engine/Raft/Transport/Sending/", ["System.Net", "Socket", "TimeProvider", "Stopwatch", "Task", "Thread", "Random", "ILogger", "RaftNode.Network"],
            "what waits is a matter of counts and limits"),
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
    public void Every_folder_rule_applies_to_some_file() => Assert.All(FolderRules, rule => Assert.NotEmpty(Repository.CSharp(rule.Folder)));

    [Fact]
    public void A_folder_names_only_what_its_layer_may_know()
    {
        var offences =
            from rule in FolderRules
            from file in Repository.CSharp(rule.Folder)
            let code = Repository.ReadCode(file)
            from word in rule.Forbidden
            where Regex.IsMatch(code, $@"(?<![\w.]){Regex.Escape(word)}(?!\w)|\b{Regex.Escape(word)}\.", RegexOptions.None, TimeSpan.FromSeconds(5))
            select $"{file} names {word}: {rule.Reason}";

        Assert.Empty(offences);
    }

    [Fact]
    public void A_feature_of_the_server_is_known_to_the_list_of_features_and_to_nobody_else()
    {
        var features = Repository.CSharp(FeatureFolders)
            .Select(file => file[FeatureFolders.Length..].Split('/'))
            .Where(path => path.Length > 1)
            .Select(path => path[0])
            .Distinct()
            .ToList();
        var offences =
            from file in Repository.CSharp("RaftNode/Engine/")
            where file != FeatureList
            let code = Repository.ReadCode(file)
            from feature in features
            where !file.StartsWith($"{FeatureFolders}{feature}/", StringComparison.Ordinal)
            where Regex.IsMatch(code, $@"\bFeatures\.{feature}\b", RegexOptions.None, TimeSpan.FromSeconds(5))
            select $"{file} knows {feature}: features reach each other through what the server has for all, in ServerContext";

        Assert.NotEmpty(features);
        Assert.Empty(offences);
    }

    /// <summary>
    /// Types in a parent namespace need no using directive, so <see cref="CircleTests"/> can't detect a cycle that goes through them.
    /// </summary>
    [Fact]
    public void No_floor_of_the_server_names_a_type_of_its_root()
    {
        var byDepth = Repository.CSharp("RaftNode/Engine/Server/").ToLookup(file => file.Split('/').Length == 4);
        var rootTypes = $@"\b({string.Join('|', byDepth[true].Select(Path.GetFileNameWithoutExtension))})\b";

        Assert.DoesNotContain(
            byDepth[false], file => Regex.IsMatch(Repository.ReadCode(file), rootTypes, RegexOptions.None, TimeSpan.FromSeconds(5)));
    }

    [Fact]
    public void No_source_file_is_compiled_by_condition()
    {
        var offences = Repository.CSharp().Where(file => Repository.Lines(file).Any(line => line.StartsWith("#if", StringComparison.Ordinal)));

        Assert.Empty(offences);
    }
}
