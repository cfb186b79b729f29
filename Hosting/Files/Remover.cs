using System.Collections.Concurrent;
using System.ComponentModel;
using System.Diagnostics;

namespace RedisTopologies.Hosting.Files;

/// <summary>
/// Removes the directories and volumes of temporary data when this process ends, however it ends. Cleanup code does not run in a killed
/// process, so a small shell waits for the end of its input, which is the end of this process.
/// </summary>
/// <remarks>Windows has no such shell: there data goes when this process ends in order, or with the next AppHost's start.</remarks>
/// <param name="hasShell">Whether the system has the shell.</param>
internal sealed class Remover(bool hasShell = true) : IDisposable
{
    /// <summary>Nodes may still be ending when this process is gone, so that removal is tried again, once a second and 30 times.</summary>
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

    public static Remover Shared { get; } = OfThisProcess();

    /// <summary>Has a directory removed unless it is kept.</summary>
    /// <param name="directory">The directory.</param>
    /// <param name="removeVolumes">Removes the volumes that a directory has notes of, where there is no shell.</param>
    public void RemoveDirectoryAtExit(TopologyDirectory directory, Action<string>? removeVolumes = null)
    {
        if (directory.IsKept)
        {
            return;
        }

        if (hasShell)
        {
            Add($"directory {directory.Path}");
        }
        else if (_ownRemovals.TryAdd(directory, removeVolumes))
        {
            TemporaryRoot.SweepAbandoned(removeVolumes);
        }
    }

    public void RemoveVolumeAtExit(string containerRuntime, string volume) => Add($"{containerRuntime} {volume}");

    /// <summary>Closes the shell's input, as the end of this process does. Without a shell it removes the data itself.</summary>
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

    private static Remover OfThisProcess()
    {
        var remover = new Remover(Platform.HasShell);
        if (!Platform.HasShell)
        {
            // An AppHost that just calls Run never disposes of its topologies.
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
        TemporaryRoot.SweepAbandoned();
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
