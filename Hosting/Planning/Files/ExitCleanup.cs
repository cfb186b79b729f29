using System.Collections.Concurrent;
using System.ComponentModel;
using System.Diagnostics;

namespace RedisTopologies.Hosting.Planning.Files;

/// <summary>Deletes temporary directories and volumes when this process exits, even if it is killed.</summary>
/// <remarks>
/// <para>A killed process can't run cleanup code, so a child shell does the cleanup when its standard input closes.</para>
/// <para>On Windows, which has no such shell, the data is deleted on normal exit or when the next AppHost starts.</para>
/// </remarks>
/// <param name="hasShell">Whether a POSIX shell is available.</param>
internal sealed class ExitCleanup(bool hasShell = true) : IDisposable
{
    /// <summary>
    /// The cleanup script. It tries once per second, up to 30 times, because nodes may still be shutting down after this process exits.
    /// </summary>
    private const string Script = """
        trap '' INT TERM HUP
        exec >/dev/null 2>&1
        while IFS= read -r item; do set -- "$@" "$item"; done
        tries=0
        while [ $tries -lt 30 ]; do
          left=0
          for item in "$@"; do
            kind=${item%% *}
            rest=${item#* }
            if [ "$kind" = directory ]; then
              rm -rf -- "$rest"
              [ -e "$rest" ] && left=1
            else
              "$kind" volume rm -f "$rest" || left=1
            fi
          done
          [ $left -eq 0 ] && exit 0
          tries=$((tries + 1))
          sleep 1
        done
        """;

    private readonly Lock _gate = new();
    private readonly HashSet<string> _items = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<TopologyDirectory, Action<string>?> _ownRemovals = new();
    private Process? _shell;

    public static ExitCleanup Shared { get; } = CreateShared();

    /// <summary>Schedules a directory for deletion when this process exits. Persistent directories are ignored.</summary>
    /// <param name="directory">The directory to delete.</param>
    /// <param name="removeVolumes">Deletes the volumes recorded in a directory. Used only when no shell is available.</param>
    public void RemoveDirectoryAtExit(TopologyDirectory directory, Action<string>? removeVolumes = null)
    {
        if (directory.IsPersistent)
        {
            return;
        }

        if (hasShell)
        {
            Add($"directory {directory.Path}");
        }
        else if (_ownRemovals.TryAdd(directory, removeVolumes))
        {
            TemporaryRoot.DeleteAbandoned(removeVolumes);
        }
    }

    public void RemoveVolumeAtExit(string containerRuntime, string volume) => Add($"{containerRuntime} {volume}");

    /// <summary>Triggers the cleanup by closing the shell's standard input. If there is no shell, deletes the data directly.</summary>
    public void Dispose()
    {
        _shell?.StandardInput.Dispose();
        _shell?.Dispose();
        foreach (var (directory, removeVolumes) in _ownRemovals)
        {
            removeVolumes?.Invoke(directory.Path);
            directory.Dispose();
        }
    }

    private static ExitCleanup CreateShared()
    {
        var remover = new ExitCleanup(Platform.HasShell);
        if (!Platform.HasShell)
        {
            // An AppHost that only calls Run never disposes its topologies, so clean up on process exit.
            AppDomain.CurrentDomain.ProcessExit += (_, _) => remover.Dispose();
        }

        return remover;
    }

    private void Add(string item)
    {
        lock (_gate)
        {
            if (!_items.Add(item))
            {
                return;
            }

            _shell ??= Start();
            _shell?.StandardInput.WriteLine(item);
            _shell?.StandardInput.Flush();
        }
    }

    private static Process? Start()
    {
        TemporaryRoot.DeleteAbandoned();
        try
        {
            return Process.Start(new ProcessStartInfo("/bin/sh", ["-c", Script]) { RedirectStandardInput = true, UseShellExecute = false });
        }
        catch (Win32Exception)
        {
            return null;
        }
    }
}
