using System.Net;
using RedisTopologies.Hosting.Planning;
using RedisTopologies.Hosting.Planning.LocalMachine;

namespace RedisTopologies.Hosting.Network.Faults.Callers;

/// <summary>Finds the owner of a socket with <c>netstat</c> on Windows and with <c>lsof</c> on other systems.</summary>
internal sealed class PortableProcessLookup(TopologyPlan plan, ResourceNotificationService notifications)
    : ProcessLookup(plan, notifications)
{
    /// <summary>The timeout for listing the connections, which normally takes a fraction of a second.</summary>
    private static readonly TimeSpan ListTimeout = TimeSpan.FromSeconds(10);

    private readonly SharedListing<ILookup<(int From, int To), string>> _connections = new(List);

    /// <summary>Parses the output of <c>lsof -F n</c>, and returns the process IDs, keyed by the two ports of their connections.</summary>
    internal static ILookup<(int From, int To), string> ParseLsof(string output) => (
        from process in $"\n{output}".Split("\np").Skip(1)
        let lines = process.Split('\n', StringSplitOptions.TrimEntries)
        from ends in lines.Where(line => line.StartsWith('n')).Select(line => line.Split("->"))
        where ends.Length == 2
        select (Ports: (ParsePort(ends[0]), ParsePort(ends[1])), Id: lines[0])).ToLookup(one => one.Ports, one => one.Id);

    /// <summary>Parses the output of <c>netstat -ano</c>. The state column is localized and can consist of several words.</summary>
    internal static ILookup<(int From, int To), string> ParseNetstat(string output) => output.Split('\n')
        .Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))
        .Where(columns => columns is ["TCP", _, _, _, _, ..])
        .ToLookup(columns => (ParsePort(columns[1]), ParsePort(columns[2])), columns => columns[^1]);

    internal override async Task<string?> FindOwnerAsync(IReadOnlyCollection<string> candidates, IPEndPoint remote, IPEndPoint local) =>
        candidates.Count == 0
            ? null
            : (await _connections.GetAsync(candidates).ConfigureAwait(false))[(remote.Port, local.Port)]
                .FirstOrDefault(candidates.Contains);

    private static int ParsePort(string address) =>
        int.TryParse(address.AsSpan(address.LastIndexOf(':') + 1), provider: null, out var port) ? port : 0;

    private static ILookup<(int From, int To), string> List(string[] processes)
    {
        // A server is the child of its agent, and its connections count as the agent's.
        var children = ProcessTree.ListChildren();
        var roots = processes.SelectMany(root => ProcessTree.WithDescendants(root, children), (root, id) => (Root: root, Id: id))
            .ToLookup(process => process.Id, process => process.Root, StringComparer.Ordinal);

        // lsof exits with 1 if a process has exited or has no connections, so only a missing exit code is a failure.
        var result = OperatingSystem.IsWindows()
            ? ProcessRunner.Run(ListTimeout, "netstat", "-ano")
            : ProcessRunner.Run(ListTimeout, "lsof", "-nPw", "-a", "-p", string.Join(',', roots.Select(one => one.Key)), "-iTCP", "-Fn");
        var owners = result.ExitCode is null ? throw new IOException($"{result.Error}.")
            : OperatingSystem.IsWindows() ? ParseNetstat(result.Output)
            : ParseLsof(result.Output);
        return owners.SelectMany(ports => ports.SelectMany(id => roots[id]), (ports, root) => (ports.Key, Root: root))
            .ToLookup(owner => owner.Key, owner => owner.Root);
    }
}
