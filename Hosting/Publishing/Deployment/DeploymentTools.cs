using System.Text;
using RedisTopologies.Hosting.Planning.LocalMachine;

namespace RedisTopologies.Hosting.Publishing.Deployment;

/// <summary>Runs command-line tools during a deployment and converts their failures to exceptions, with secrets masked.</summary>
internal sealed class DeploymentTools(ProcessRunner runner, CancellationToken cancellationToken)
{
    /// <summary>The timeout for commands that only query state.</summary>
    public static readonly TimeSpan QueryTimeout = TimeSpan.FromMinutes(1);

    /// <summary>The maximum number of output lines to include in an error message.</summary>
    public const int MaxOutputLines = 15;

    private readonly HashSet<string> _secrets = new(StringComparer.Ordinal);

    /// <summary>Gets the container engine that stores the built images and runs Compose projects.</summary>
    public ContainerEngine Engine => new(runner.ContainerCommand);

    /// <summary>Registers a secret to mask in command output. The Base64 form, which Kubernetes uses for Secrets, is masked too.</summary>
    public void AddSecret(string value) => _secrets.UnionWith([value, Convert.ToBase64String(Encoding.UTF8.GetBytes(value))]);

    /// <summary>Runs a command and returns its result without throwing if the command fails.</summary>
    public Task<ProcessResult> TryAsync(IReadOnlyList<string> command, TimeSpan? timeout = null, string? directory = null) =>
        runner.RunAsync(command, directory, timeout ?? QueryTimeout, cancellationToken);

    /// <summary>Runs a command and returns the lines of its output.</summary>
    /// <exception cref="DistributedApplicationException">The command failed or timed out.</exception>
    public async Task<string[]> RunAsync(IReadOnlyList<string> command, TimeSpan? timeout = null, string? directory = null)
    {
        var result = await TryAsync(command, timeout, directory).ConfigureAwait(false);
        return result.Succeeded
            ? SplitLines(result.Output)
            : throw new DistributedApplicationException($"'{string.Join(' ', command)}' failed:\n{FormatOutput(result)}");
    }

    /// <summary>Returns the last lines of a command's output, with secrets masked.</summary>
    public string FormatOutput(ProcessResult result)
    {
        var text = _secrets.OrderByDescending(secret => secret.Length)
            .Aggregate($"{result.Output}\n{result.Error}", (output, secret) => output.Replace(secret, "***", StringComparison.Ordinal));
        return string.Join('\n', SplitLines(text).TakeLast(MaxOutputLines));
    }

    private static string[] SplitLines(string text) => text.Split(['\r', '\n'], StringSplitOptions.RemoveEmptyEntries);
}
