using System.Text.RegularExpressions;

namespace Tidy.Tests;

/// <summary>
/// Verifies that mode-specific code stays in the directory for that mode, so that a new mode can be added as a new directory.
/// </summary>
public sealed partial class ModeTests
{
    private const string ModeFolders = "RedisLib/Modes/";

    /// <summary>The files that implement one type of topology each. <c>Registration/</c> is shared by all types.</summary>
    private static readonly string[] TopologyFiles =
        [.. Repository.CSharp("Hosting/Topologies/").Except(Repository.CSharp("Hosting/Topologies/Registration/"))];

    /// <summary>The only file that is allowed to reference every mode.</summary>
    private const string ModeTable = "RedisLib/Modes/TopologyModes.cs";

    /// <summary>
    /// The directories and files in each project that may reference a specific mode. All other code must work with any mode.
    /// </summary>
    private static readonly Dictionary<string, string[]> AllowedPaths = new()
    {
        ["RedisLib/"] = [ModeFolders],
        ["ApiService/"] = ["ApiService/Cluster/", "ApiService/Topologies/ConfiguredTopologies.cs"],
        ["AppHost/"] = [],
        ["Hosting/"] = TopologyFiles,
        ["Testing/"] = ["Testing/TestTopology.cs", "Testing/RaftNodeServer.cs", "Testing/Exploring/Clients/Client.cs"],
    };

    [Fact]
    public void Only_mode_specific_code_references_a_specific_mode()
    {
        var violations =
            from project in AllowedPaths
            from file in Repository.CSharp(project.Key)
            where !project.Value.Any(place => file.StartsWith(place, StringComparison.Ordinal))
            from Match mode in ModeValue().Matches(Repository.ReadCode(file))
            select $"{file} must not reference {mode.Value}";

        Assert.Empty(violations);
    }

    [Fact]
    public void A_mode_is_referenced_only_by_the_mode_table()
    {
        var modes = Repository.CSharp(ModeFolders).Select(Path.GetDirectoryName).Distinct().Where(folder => $"{folder}/" != ModeFolders)
            .ToList();
        var violations =
            from file in Repository.CSharp("RedisLib/")
            where file != ModeTable
            let code = Repository.ReadCode(file)
            from mode in modes
            where !file.StartsWith($"{mode}/", StringComparison.Ordinal)
            where code.Contains(mode!.Replace('/', '.'), StringComparison.Ordinal)
                || code.Contains($"RedisMode.{Path.GetFileName(mode)}", StringComparison.Ordinal)
            select $"{file} must not reference {mode}";

        Assert.NotEmpty(modes);
        Assert.Empty(violations);
    }

    [Fact]
    public void Topology_specific_types_are_not_referenced_outside_their_directory()
    {
        var types = TopologyFiles
            .Select(file => (Folder: Path.GetDirectoryName(file)!, Type: Path.GetFileNameWithoutExtension(file)))
            .ToList();
        var violations =
            from file in Repository.CSharp("Hosting/")
            let code = Repository.ReadCode(file)
            from type in types
            where !file.StartsWith($"{type.Folder}/", StringComparison.Ordinal)
            where Regex.IsMatch(code, $@"\b{type.Type}\b", RegexOptions.None, TimeSpan.FromSeconds(5))
            select $"{file} must not reference {type.Type}";

        Assert.NotEmpty(types);
        Assert.Empty(violations);
    }

    [GeneratedRegex(@"\bRedisMode\.[A-Z]\w*", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 5000)]
    private static partial Regex ModeValue();
}
