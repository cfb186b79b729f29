using System.Diagnostics;
using System.Text;
using Microsoft.Extensions.Logging;
using TestServers;

namespace RaftNode.Tests.Server.Features.Persistence.AppendOnly;

/// <summary>A temporary data directory that contains an AOF, with helpers for reading and modifying its files.</summary>
internal sealed class TestAofDirectory : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public string Path => _directory.Path;

    /// <summary>Gets the path of the directory that contains the AOF files.</summary>
    public string Files => System.IO.Path.Combine(Path, "appendonlydir");

    public string Manifest => GetPath("appendonly.aof.manifest");

    /// <summary>Gets the path of the latest incremental AOF file.</summary>
    public string Increment => Directory.GetFiles(Files, "*.incr.aof").Order(StringComparer.Ordinal).Last();

    /// <summary>Gets the sorted names of all files in the AOF directory.</summary>
    public IEnumerable<string> Names =>
        Directory.GetFiles(Files).Select(path => System.IO.Path.GetFileName(path)).Order(StringComparer.Ordinal);

    public string GetPath(string name) => System.IO.Path.Combine(Files, name);

    /// <summary>Starts a server that uses this directory and has the AOF enabled.</summary>
    public InProcessServer Start(params string[] settings) => new(["dir " + Path, "save \"\"", "appendonly yes", .. settings]);

    /// <summary>Starts a server that uses this directory, has the AOF enabled, and writes to the specified logger.</summary>
    public InProcessServer Start(ILogger log, params string[] settings) =>
        new(log, ["dir " + Path, "save \"\"", "appendonly yes", .. settings]);

    /// <summary>Writes an AOF that consists of one incremental file. Each <c>|</c> in the text is replaced with CRLF.</summary>
    public void Write(string log)
    {
        Directory.CreateDirectory(Files);
        File.WriteAllText(Manifest, "file appendonly.aof.1.incr.aof seq 1 type i\n");
        File.WriteAllBytes(GetPath("appendonly.aof.1.incr.aof"), Bytes(log));
    }

    /// <summary>Runs redis-check-aof on the AOF and returns its output.</summary>
    public string Check()
    {
        using var check = Process.Start(
            new ProcessStartInfo("redis-check-aof", Manifest) { RedirectStandardOutput = true, UseShellExecute = false })!;
        var output = check.StandardOutput.ReadToEnd();
        check.WaitForExit();
        return output;
    }

    public static byte[] Bytes(string log) => Encoding.Latin1.GetBytes(log.Replace("|", "\r\n", StringComparison.Ordinal));

    public void Dispose() => _directory.Dispose();
}
