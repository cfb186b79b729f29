using System.Text.RegularExpressions;
using RedisTopologies.Hosting.Control;

namespace RedisTopologies.Hosting.Drills.CommandLine;

/// <summary>Explains a failed start with the resource's console log, which is lost when the AppHost exits.</summary>
internal sealed partial class ResourceLog(RunningTopology topology)
{
    /// <summary>The number of lines that are shown, and the length of each. They fit an exception with its inner exceptions.</summary>
    private static readonly (int Lines, int Length) Max = (25, 500);

    /// <summary>The time to read a log from the orchestrator, which may have failed too.</summary>
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Gets a pattern for the timestamp that Aspire adds to a line, and for color codes.</summary>
    [GeneratedRegex(@"^\d{4}-\d\d-\d\dT\S+ ?|\e\[[\d;]*m", RegexOptions.NonBacktracking)]
    private static partial Regex Decoration { get; }

    /// <summary>Gets a pattern for a blank line, and for the lines that Aspire logs at every start.</summary>
    [GeneratedRegex(
        @"^(\s*$|(Finished )?waiting for resource|No custom certificate|(Executing|Successfully executed) command|\[sys\] Starting)",
        RegexOptions.NonBacktracking | RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture)]
    private static partial Regex Routine { get; }

    [GeneratedRegex(@"(?<name>(password|pwd|key|secret|token)=)[^\s,;]+|(?<name>://)[^\s/@]*:[^\s/@]+(?<end>@)",
        RegexOptions.NonBacktracking | RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture)]
    private static partial Regex Credential { get; }

    public async Task<DistributedApplicationException> ExplainAsync(StartProblem problem)
    {
        var lines = await ReadAsync(problem.Instance).ConfigureAwait(false);
        var log = string.Concat(lines.Select(Redact).Select(line => $"\n  | {line[..Math.Min(line.Length, Max.Length)]}"));
        return new($"{Redact(problem.Message)}.{(log.Length > 0 ? "\nThe log ends with:" : null)}{log}");
    }

    /// <summary>Returns the last lines of a log. Only the first frame of each stack trace is kept, so that the message fits.</summary>
    public async Task<IReadOnlyList<string>> ReadAsync(string instance)
    {
        static bool IsFrame(string? line) => line?.TrimStart() is ['a', 't', ' ', ..] or ['-', '-', '-', ' ', ..];
        List<string> lines = [];
        using var timeout = new CancellationTokenSource(ReadTimeout, topology.Services.Time);
        try
        {
            var batches = topology.Services.ResourceLoggers.GetAllAsync(instance);
            await foreach (var batch in batches.WithCancellation(timeout.Token).ConfigureAwait(false))
            {
                foreach (var line in batch.SelectMany(one => Decoration.Replace(one.Content, string.Empty).Split('\n')))
                {
                    lines.AddRange(Routine.IsMatch(line) || (IsFrame(line) && IsFrame(lines.LastOrDefault())) ? [] : [line]);
                    lines.RemoveRange(0, Math.Max(0, lines.Count - Max.Lines));
                }
            }
        }
        catch (Exception)
        {
            // The orchestrator has no log for a resource that it hasn't started, such as a parameter.
            return lines;
        }

        return lines;
    }

    /// <summary>Masks the values of secret parameters, and the credentials in connection strings.</summary>
    public string Redact(string text) => topology.Services.Model.Resources.Append(topology.Resource.PasswordParameter)
        .OfType<ParameterResource>().Where(parameter => parameter.Secret)
        .Select(parameter => parameter.GetValueAsync(CancellationToken.None).AsTask())
        .Where(value => value is { IsCompletedSuccessfully: true, Result.Length: > 0 })
        .Aggregate(text, (masked, value) => masked.Replace(value.Result!, "***"), masked => Credential.Replace(masked, "${name}***${end}"));
}
