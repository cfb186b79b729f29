using System.Collections.Concurrent;
using Aspire.Hosting.Publishing;
using RedisTopologies.Hosting.Planning.LocalMachine;

#pragma warning disable ASPIREPIPELINES003

namespace Hosting.Tests.Publishing.Deployment;

/// <summary>Simulates docker, Docker Compose, kubectl and Aspire's image builder, and records each call.</summary>
internal sealed class FakeTools : ProcessRunner, IResourceContainerImageManager
{
    public const string Runtime = "0-node-runtime";

    private readonly ConcurrentQueue<string> _commands = [];

    /// <summary>Gets the state of each container in <c>docker inspect</c> format, keyed by service name.</summary>
    public Dictionary<string, string> Containers { get; } = new(StringComparer.Ordinal);

    /// <summary>Gets the services whose containers have no protocol label, like the nodes of version 0.7.</summary>
    public HashSet<string> Outdated { get; } = new(StringComparer.Ordinal);

    /// <summary>Gets the recorded owners, keyed by the name of the volume or ConfigMap.</summary>
    public Dictionary<string, string> Owners { get; } = new(StringComparer.Ordinal);

    /// <summary>Gets or sets a function that returns the state of a service after it is started.</summary>
    public Func<string, string> StateAfterStart { get; set; } = _ => "running healthy 0 0";

    /// <summary>
    /// Gets the canned results, keyed by a substring of the command line. A matching result takes precedence over the simulation.
    /// </summary>
    public Dictionary<string, ProcessResult> Replies { get; } = new(StringComparer.Ordinal);

    /// <summary>Gets or sets the command of the simulated container engine.</summary>
    public string Engine { get; set; } = "docker";

    public override string ContainerCommand => Engine;

    /// <summary>Gets the resources whose images were built.</summary>
    public ConcurrentQueue<IResource> Built { get; } = [];

    public IReadOnlyCollection<string> Commands => _commands;

    /// <summary>Gets the services that were started, with one entry for each <c>up</c> command.</summary>
    public IEnumerable<string> Started => Commands.Where(command => command.Contains(" up ", StringComparison.Ordinal))
        .Select(command => string.Join(' ', ParseServices(command)));

    public static ProcessResult Success(string output = "") => new(0, output, string.Empty);

    public static ProcessResult Failure(string error = "") => new(1, string.Empty, error);

    public void ClearCommands() => _commands.Clear();

    public override Task<ProcessResult> RunAsync(
        IReadOnlyList<string> command, string? directory, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var line = string.Join(' ', command);
        _commands.Enqueue(line);
        return Task.FromResult(Replies.FirstOrDefault(reply => line.Contains(reply.Key, StringComparison.Ordinal)).Value ?? Simulate(line));
    }

    public Task BuildImageAsync(IResource resource, CancellationToken cancellationToken = default)
    {
        _commands.Enqueue($"build {resource.Name}");
        Built.Enqueue(resource);
        return Task.CompletedTask;
    }

    public Task BuildImagesAsync(IEnumerable<IResource> resources, CancellationToken cancellationToken = default) =>
        throw new NotSupportedException();

    public Task PushImageAsync(IResource resource, CancellationToken cancellationToken) => throw new NotSupportedException();

    private static IEnumerable<string> ParseServices(string up) => up.Split(" up ")[1].Split(' ').Where(word => word[0] != '-');

    private ProcessResult Simulate(string line)
    {
        switch (line.Split(' ').Where(word => !word.StartsWith("--namespace=", StringComparison.Ordinal)).ToArray())
        {
            case ["docker" or "podman", "ps", ..]:
                return Success(string.Join('\n', Containers.Keys));
            case [_, "volume", "create", "--label", var label, var volume]:
                Owners.Add(volume, label.Split('=')[^1]);
                break;
            case [_, "volume", "ls", .., "label=redis-topologies.owner-v1"]:
                return Success(string.Join('\n', Owners.Keys));
            case [_, "volume", "inspect", .., var volume]:
                return Success(Owners[volume]);
            case ["kubectl", _, "create", "configmap", var name, var literal]:
                Owners.Add(name, literal.Split('=')[^1]);
                break;
            case ["kubectl", _, "get", "configmaps", .. var names]:
                return Success(string.Join('\n', names.Where(Owners.ContainsKey).Select(name => $"{name}   {Owners[name]}")));
            case ["docker" or "podman", "inspect", ..]
                when line.Contains("working_dir", StringComparison.Ordinal) || line.Contains("PEER_SECRET", StringComparison.Ordinal)
                    || line.Contains("REDIS_PASSWORD", StringComparison.Ordinal):
                break;
            case ["docker" or "podman", "inspect", ..]:
                return Success(string.Join(
                    '\n', Containers.Select(one => $"id-{one.Key} {one.Key} {one.Value} {(Outdated.Contains(one.Key) ? "" : "1")}")));
            case ["docker" or "podman", "image", "inspect", ..]:
                return Success($"sha256:{new string('a', 64)}");
            case ["kubectl", "config", "current-context"]:
                return Success("current");
            case [.., "down"]:
                Containers.Clear();
                break;
            case var words when words.Contains("up"):
                foreach (var service in ParseServices(line))
                {
                    Containers[service] = service == Runtime ? "running healthy 0 0" : StateAfterStart(service);
                    Outdated.Remove(service);
                }

                break;
        }

        return Success();
    }
}
