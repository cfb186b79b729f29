// Checks that the packages' assemblies were compiled in deterministic mode, and that a debugger can find their symbols and source.
// Run it from the repository root:
//   dotnet run --file scripts/release/check-symbols.cs -- PACKAGE_DIRECTORY COMMIT
#:property PublishAot=false

using System.IO.Compression;
using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;
using System.Security.Cryptography;
using System.Text.Json.Nodes;

// ContinuousIntegrationBuild replaces the repository's path with this one.
const string SourceRoot = "/_/";

// The Portable PDB specification defines these kinds of custom debug information.
var sourceLinkKind = new Guid("CC110556-A091-4D38-9FEC-25AB9A351A6A");
var embeddedSourceKind = new Guid("0E8A571B-6926-466E-B4AD-8AB04611F5FE");

var (directory, commit) = (args[0], args[1]);
var errors = new List<string>();
var symbolIds = new HashSet<Guid>();
foreach (var (name, content) in ReadFiles("*.snupkg", ".pdb"))
{
    using var provider = MetadataReaderProvider.FromPortablePdbStream(content);
    var symbols = provider.GetMetadataReader();
    symbolIds.Add(new BlobContentId(symbols.DebugMetadataHeader!.Id).Guid);
    if (FindSourceError(symbols) is { } error)
    {
        errors.Add($"{name}: {error}");
    }
}

// Several packages include RaftNode's assemblies. A symbol server finds a PDB by its ID, so any symbol package can provide it.
var assemblies = 0;
foreach (var (name, content) in ReadFiles("*.nupkg", ".dll"))
{
    using var assembly = new PEReader(content);
    assemblies++;
    if (!assembly.ReadDebugDirectory().Any(entry => entry.Type == DebugDirectoryEntryType.Reproducible))
    {
        errors.Add($"{name}: The compiler wasn't in deterministic mode. Check the project's Deterministic property.");
    }

    if (!assembly.ReadDebugDirectory().Any(entry =>
        entry.Type == DebugDirectoryEntryType.CodeView && symbolIds.Contains(assembly.ReadCodeViewDebugDirectoryData(entry).Guid)))
    {
        errors.Add($"{name}: No symbol package has a matching PDB. Check the project's IncludeSymbols and DebugType properties.");
    }
}

if (assemblies == 0)
{
    errors.Add($"{directory} has no packages.");
}

errors.ForEach(Console.Error.WriteLine);
Console.WriteLine($"Checked the symbols and Source Link of {assemblies} assemblies: {(errors.Count == 0 ? "passed" : "failed")}");
return errors.Count == 0 ? 0 : 1;

string? FindSourceError(MetadataReader symbols)
{
    var link = ReadDebugInformation(symbols, EntityHandle.ModuleDefinition, sourceLinkKind);
    if (link is null)
    {
        return "Source Link is missing. Build in a clone whose remote 'origin' is on a supported host, such as GitHub.";
    }

    var url = (string?)JsonNode.Parse(link)?["documents"]?[$"{SourceRoot}*"];
    if (url?.Contains(commit, StringComparison.Ordinal) != true)
    {
        return $"Source Link doesn't map {SourceRoot} to commit {commit}. Run scripts/release/build-packages.sh again.";
    }

    return (
        from handle in symbols.Documents
        where ReadDebugInformation(symbols, handle, embeddedSourceKind) is null
        let document = symbols.GetDocument(handle)
        let path = symbols.GetString(document.Name)
        where !IsInRepository(path, symbols.GetBlobBytes(document.Hash))
        select $"{path} isn't embedded, and doesn't match a file in the repository.").FirstOrDefault();
}

static bool IsInRepository(string path, byte[] hash) =>
    path.StartsWith(SourceRoot, StringComparison.Ordinal) && path[SourceRoot.Length..] is var file
    && File.Exists(file) && SHA256.HashData(File.ReadAllBytes(file)).SequenceEqual(hash);

static byte[]? ReadDebugInformation(MetadataReader symbols, EntityHandle owner, Guid kind) =>
    symbols.GetCustomDebugInformation(owner).Select(symbols.GetCustomDebugInformation)
        .Where(item => symbols.GetGuid(item.Kind) == kind).Select(item => symbols.GetBlobBytes(item.Value)).FirstOrDefault();

// Determines whether a file is built from this repository. Packages that bundle RaftNode also contain third-party assemblies.
static bool IsOwnFile(string name) => name.Split('.')[0] is "RedisLib" or "RedisTopologies" or "RaftNode";

IEnumerable<(string Name, Stream Content)> ReadFiles(string packagePattern, string extension)
{
    foreach (var package in Directory.GetFiles(directory, packagePattern))
    {
        using var archive = ZipFile.OpenRead(package);
        foreach (var entry in archive.Entries.Where(one => IsOwnFile(one.Name) && one.Name.EndsWith(extension, StringComparison.Ordinal)))
        {
            using var compressed = entry.Open();
            using var content = new MemoryStream();
            compressed.CopyTo(content);
            content.Position = 0;
            yield return ($"{Path.GetFileName(package)}/{entry.FullName}", content);
        }
    }
}
