using RedisTopologies.Hosting.Planning.Files;

namespace RedisTopologies.Hosting.Publishing.Deployment;

/// <summary>
/// Stores a hash of each line of the .env files that a deployment filled in. The hashes distinguish those lines from lines that the user
/// entered.
/// </summary>
/// <param name="folder">The directory that contains the .env files.</param>
internal sealed class FilledRecord(string folder)
{
    /// <summary>The version header. A file without it is version 1, whose deployment didn't record an owner.</summary>
    private const string Version = "v2";

    private readonly string _path = Path.Combine(folder, ".filled");

    /// <summary>
    /// Gets a value indicating whether the last deployment from the directory recorded no owner. Any other deployment proves nothing about
    /// objects without an owner, because its own objects have one.
    /// </summary>
    public bool HasUnownedDeployment => File.Exists(_path) && File.ReadLines(_path).FirstOrDefault() != Version;

    public string[] Read() => File.Exists(_path) ? File.ReadAllLines(_path) : [];

    public void Write(IEnumerable<string> hashes) => PrivateFiles.Write(_path, string.Join('\n', hashes.Prepend(Version)));
}
