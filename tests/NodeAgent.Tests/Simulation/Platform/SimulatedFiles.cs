using NodeAgent.Core;
using NodeAgent.Tests.Simulation.Servers;

namespace NodeAgent.Tests.Simulation.Platform;

/// <summary>Gives an agent access to its node's disk. A crash can come before a change, or between the change and its completion.</summary>
internal sealed class SimulatedFiles(SimulatedNode node, SimulatedHost host) : IDataDirectory
{
    private long _busyUntil;

    public string? Read(string path) => node.Disk.Find(path)?.Content is { } content ? content as string ?? "REDIS" : null;

    public long? GetWriteTime(string path) => node.Disk.Find(path)?.WriteTime;

    public long GetSize(string path) => node.Disk.Find(path)?.Content is Dataset file ? RedisStorage.GetSize(file.Data) : 0;

    public IReadOnlyList<string> List(string directory) =>
    [
        .. node.Disk.GetTree(directory).Where(path => path != directory)
            .Select(path => path[directory.Length..].TrimStart('/').Split('/')[0]).Distinct(),
    ];

    public Task<bool> SaveAsync(string path, string text) => ChangeAsync(() =>
    {
        node.World.Scheduler.Log(node.Name, $"{(node.Disk.IsFull ? "fails to save" : "saves")} {path}: {text.ReplaceLineEndings(" ")}");
        return node.Disk.Save(path, text) is not null;
    });

    public Task<bool> FlushAsync(string directory, string prefix) => ChangeAsync(() =>
    {
        foreach (var name in List(directory).Where(name => name.StartsWith(prefix, StringComparison.Ordinal)))
        {
            node.Disk.Find($"{directory}/{name}")!.Flush();
        }

        return true;
    });

    public Task<bool> DeleteAsync(string path) => ChangeAsync(() =>
    {
        node.World.Scheduler.Log(node.Name, $"deletes {path}");
        node.Disk.Delete(path);
        return true;
    });

    public Task<bool> MoveAsync(string path, string target) => ChangeAsync(() =>
    {
        node.World.Scheduler.Log(node.Name, $"moves {path} to {target}");
        node.Disk.Move(path, target);
        return true;
    });

    private Task<bool> ChangeAsync(Func<bool> change)
    {
        var done = new TaskCompletionSource<bool>();
        host.Perform(() =>
        {
            var scheduler = node.World.Scheduler;
            _busyUntil = Math.Max(_busyUntil, scheduler.Now) + scheduler.Between(1, 8) + node.Disk.Delay;
            host.Process.After(_busyUntil - scheduler.Now, () =>
            {
                var isChanged = change();
                host.Process.After(1, () => done.SetResult(isChanged));
            });
        });
        return done.Task;
    }
}
