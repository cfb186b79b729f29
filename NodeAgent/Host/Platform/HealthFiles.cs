using System.Text;
using NodeAgent.Host.Common;

namespace NodeAgent.Host.Platform;

/// <summary>Publishes the node's health in the files that the launcher and <see cref="HealthProbe"/> read.</summary>
/// <remarks>
/// The files <c>ready</c> and <c>alive</c> hold the Unix time until which that check passes. The file <c>health</c> holds the agent's
/// process ID and start time, the monotonic time of the report, and whether the node is alive. Any problem follows on the second line.
/// </remarks>
internal sealed class HealthFiles(string directory, EventLoop writer)
{
    /// <summary>The time for which a report is valid. It lets a busy node miss two refreshes.</summary>
    public static readonly TimeSpan Validity = TimeSpan.FromSeconds(6);

    private static readonly TimeSpan RefreshInterval = TimeSpan.FromSeconds(1.5);

    private readonly string _process = $"{Environment.ProcessId} {HealthProbe.GetStartTime(Environment.ProcessId)}";
    private Deadline _nextRefresh = new(TimeSpan.Zero);
    private bool _isAlive;
    private string? _problem;
    private Action? _unwritten;

    /// <summary>Writes the files in the background if they're outdated, and returns whether they were.</summary>
    public bool Report(bool isAlive, string? problem)
    {
        if (isAlive == _isAlive && problem == _problem && !_nextRefresh.HasPassed)
        {
            return false;
        }

        (_isAlive, _problem, _nextRefresh) = (isAlive, problem, new(RefreshInterval));
        var report = $"{_process} {Environment.TickCount64} {(isAlive ? 1 : 0)}\n{problem}";
        var expiry = $"{(TimeProvider.System.GetUtcNow() + Validity).ToUnixTimeSeconds()}";
        if (Interlocked.Exchange(ref _unwritten, WriteAll) is null)
        {
            writer.Post(() => Interlocked.Exchange(ref _unwritten, null)!());
        }

        return true;

        void WriteAll()
        {
            Write(HealthProbe.FileName, report);
            Write(HealthProbe.Ready, problem is null ? expiry : null);
            Write(HealthProbe.Alive, isAlive ? expiry : null);
        }
    }

    /// <summary>Makes both checks fail, because the agent is exiting.</summary>
    public void Clear()
    {
        Write(HealthProbe.Ready, null);
        Write(HealthProbe.Alive, null);
        Write(HealthProbe.FileName, null);
    }

    /// <summary>Deletes a file or overwrites it in place, which also works on a full disk.</summary>
    private void Write(string name, string? text) => _ = SmallFile.Try(() =>
    {
        var path = Path.Combine(directory, name);
        if (text is null)
        {
            File.Delete(path);
            return;
        }

        var bytes = Encoding.UTF8.GetBytes(text + "\n");
        using var file = File.OpenHandle(path, FileMode.OpenOrCreate, FileAccess.Write, FileShare.ReadWrite);
        RandomAccess.Write(file, bytes, 0);
        RandomAccess.SetLength(file, bytes.Length);
    });
}
