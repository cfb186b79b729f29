using System.Diagnostics;

namespace Libraries;

/// <summary>
/// The programs in other languages. Each is a file that is told where Redis is by the variables REDIS_HOST and REDIS_PORT. It prints the line "disturb"
/// when it is in the middle, waits for a line on its standard input, and ends with 0 when all was as it should be. Asked with --version, it prints
/// the name and the version of its library.
/// </summary>
internal static class Programs
{
    private static readonly (string Extension, string Command)[] Languages = [(".mjs", "node"), (".py", "python3")];

    /// <summary>Longer than any of them takes on a busy machine.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);

    public static async Task<IReadOnlyList<Library>> FindAsync(string path)
    {
        var libraries = new List<Library>();
        foreach (var (extension, command) in Languages)
        {
            foreach (var file in FilesOf(path).Where(file => file.EndsWith(extension, StringComparison.Ordinal)))
            {
                var words = (await RunAsync(command, file, "--version", place: null)).Split();
                libraries.Add(new Library(words[0], words[1], place => RunAsync(command, file, "", place))
                {
                    IsRestricted = Path.GetFileName(file).StartsWith("restricted-", StringComparison.Ordinal),
                });
            }
        }

        return libraries;
    }

    /// <summary>Returns the file itself, or the files in a directory whose names don't start with an underscore.</summary>
    private static IEnumerable<string> FilesOf(string path) => File.Exists(path)
        ? [path]
        : Directory.EnumerateFiles(path, "*", SearchOption.AllDirectories)
            .Where(file => !file.Contains("node_modules", StringComparison.Ordinal) && !Path.GetFileName(file).StartsWith('_'))
            .Order(StringComparer.Ordinal);

    private static async Task<string> RunAsync(string command, string file, string argument, Place? place)
    {
        var start = new ProcessStartInfo(command, argument.Length == 0 ? [file] : [file, argument])
        {
            WorkingDirectory = Path.GetDirectoryName(file)!,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            UseShellExecute = false,
            Environment =
            {
                ["REDIS_HOST"] = place?.Endpoint.Host, ["REDIS_PORT"] = $"{place?.Endpoint.Port}",
                ["REDIS_AUTHORITY"] = place?.Tls?.AuthorityFile,
            },
        };
        using var process = Process.Start(start)!;
        using var limit = new CancellationTokenSource(Limit);
        await using var ending = limit.Token.Register(() => process.Kill(entireProcessTree: true));
        try
        {
            var errors = process.StandardError.ReadToEndAsync();
            var output = "";
            while (await process.StandardOutput.ReadLineAsync() is { } line)
            {
                output += $"{line}\n";
                if (line == "disturb" && place is not null)
                {
                    await place.DisturbAsync();
                    await process.StandardInput.WriteLineAsync("disturbed");
                }
            }

            await process.WaitForExitAsync();
            return process.ExitCode == 0 ? output : throw new InvalidOperationException($"{LastLine(await errors)}\n{output}");
        }
        finally
        {
            if (!process.HasExited)
            {
                process.Kill(entireProcessTree: true);
            }
        }
    }

    private static string LastLine(string text) =>
        text.Split('\n').LastOrDefault(line => line.Contains("rror", StringComparison.Ordinal)) ?? text.TrimEnd().Split('\n')[^1];
}
