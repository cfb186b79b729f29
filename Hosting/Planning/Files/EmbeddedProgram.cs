using System.Security.Cryptography;

namespace RedisTopologies.Hosting.Planning.Files;

/// <summary>Writes a program that is embedded in this assembly to the disk.</summary>
internal static class EmbeddedProgram
{
    /// <summary>Writes the program's files to a per-user directory, and returns that directory.</summary>
    /// <remarks>The path depends only on the contents, because Aspire restarts a persistent resource when it changes.</remarks>
    public static string Extract(string name, params string[] files)
    {
        var contents = Array.ConvertAll(files, EmbeddedFile.ReadBytes);
        var hash = SHA256.HashData([.. contents.SelectMany(bytes => SHA256.HashData(bytes))]);
        var directory = Path.Combine(UserState.Find(name), $"version-{Convert.ToHexStringLower(hash, 0, 8)}");
        PrivateFiles.CreateDirectory(directory);
        foreach (var (path, bytes) in files.Select(file => Path.Combine(directory, Path.GetFileName(file))).Zip(contents))
        {
            if (!File.Exists(path) || !File.ReadAllBytes(path).AsSpan().SequenceEqual(bytes))
            {
                // Rename a complete file, because another AppHost can read the path at any time.
                var temporary = Path.Combine(directory, Path.GetRandomFileName());
                File.WriteAllBytes(temporary, bytes);
                File.Move(temporary, path, overwrite: true);
            }
        }

        return directory;
    }
}
