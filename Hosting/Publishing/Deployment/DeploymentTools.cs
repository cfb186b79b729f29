using System.Text;

namespace RedisTopologies.Hosting.Publishing.Deployment;

/// <summary>Runs the commands of a deployment, and turns their failures into errors that contain no secrets.</summary>
internal sealed class DeploymentTools(CommandRunner runner, CancellationToken cancellationToken)
{
    /// <summary>The limit for a command that only reads state.</summary>
    public static readonly TimeSpan QueryTimeout = TimeSpan.FromMinutes(1);

    /// <summary>The number of output lines that an error message quotes.</summary>
    public const int QuotedLines = 15;

    private readonly HashSet<string> _secrets = new(StringComparer.Ordinal);

    /// <summary>Masks a value in all quoted output, also in the Base64 form that Kubernetes uses for Secrets.</summary>
    public void AddSecret(string value) => _secrets.UnionWith([value, Convert.ToBase64String(Encoding.UTF8.GetBytes(value))]);

    /// <summary>Runs a command that is allowed to fail.</summary>
    public Task<CommandResult> TryAsync(IReadOnlyList<string> command, TimeSpan? timeout = null, string? directory = null) =>
        runner.RunAsync(command, directory, timeout ?? QueryTimeout, cancellationToken);

    /// <summary>Runs a command and returns the lines of its output.</summary>
    /// <exception cref="DistributedApplicationException">The command failed or timed out.</exception>
    public async Task<string[]> RunAsync(IReadOnlyList<string> command, TimeSpan? timeout = null, string? directory = null)
    {
        var result = await TryAsync(command, timeout, directory).ConfigureAwait(false);
        return result.Succeeded
            ? LinesOf(result.Output)
            : throw new DistributedApplicationException($"'{string.Join(' ', command)}' failed:\n{Quote(result)}");
    }

    /// <summary>Returns the last lines of a command's output, with secrets masked.</summary>
    public string Quote(CommandResult result)
    {
        var text = _secrets.OrderByDescending(secret => secret.Length)
            .Aggregate($"{result.Output}\n{result.Error}", (output, secret) => output.Replace(secret, "***", StringComparison.Ordinal));
        return string.Join('\n', LinesOf(text).TakeLast(QuotedLines));
    }

    private static string[] LinesOf(string text) => text.Split(['\r', '\n'], StringSplitOptions.RemoveEmptyEntries);
}
