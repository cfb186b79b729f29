using TestServers;

namespace Conformance.Tests;

/// <summary>A server newer than Redis 7.0. It's needed only to record replies, so a normal test run doesn't start it.</summary>
/// <param name="Name">The name that a case file uses in its <c># Server:</c> line.</param>
/// <param name="Variable">The environment variable that holds the directory of the server's redis-server executable.</param>
internal sealed record NewerServer(string Name, string Variable)
{
    private const string LineStart = "# Server: ";

    public static IReadOnlyList<NewerServer> All { get; } = [new("Redis 8.8", "REDIS8"), new("Valkey 9.1", "VALKEY9")];

    /// <summary>Returns the server named in a case file, or <see langword="null"/> if the file is recorded from Redis 7.0.</summary>
    public static NewerServer? Of(string path) =>
        File.ReadLines(path).FirstOrDefault(line => line.StartsWith(LineStart, StringComparison.Ordinal)) is { } line
            ? All.FirstOrDefault(server => server.Name == line[LineStart.Length..])
                ?? throw new FormatException($"{path} names an unknown server: {line}")
            : null;

    public Task<RedisProcess> StartAsync(params string[] configLines)
    {
        var directory = Environment.GetEnvironmentVariable(Variable)
            ?? throw new InvalidOperationException($"To record from {Name}, set {Variable} to the directory of its redis-server.");
        return RedisProcess.StartAsync(
            new RedisProcessOptions { Executable = Path.Combine(directory, "redis-server"), ConfigLines = configLines });
    }
}
