using RedisTopologies.Hosting.Drills.Confirming;

namespace RedisTopologies.Hosting.Drills.CommandLine;

/// <summary>Asks a drill's question in the terminal.</summary>
internal static class ConsolePrompt
{
    /// <summary>Returns the prompt, or null in CI or if the input or the output isn't a terminal.</summary>
    public static DrillPrompt? Create(DrillConsole console) =>
        Console.IsInputRedirected || Console.IsOutputRedirected || Environment.GetEnvironmentVariable("CI") is "true" or "True" or "1"
            ? null
            : (question, cancellationToken) => AskAsync(console, question, cancellationToken);

    private static async Task<IReadOnlySet<int>?> AskAsync(
        DrillConsole console, DrillQuestion question, CancellationToken cancellationToken)
    {
        console.Write($"\n{DrillQuestion.Title}.\n\n{string.Join('\n', question.GetLines())}\n");
        while (true)
        {
            console.Write("Allow these? Type yes, no, or a selection such as 'only 1,2' or 'except 1'.");

            // A read from the console can't be canceled, but it doesn't keep the process from exiting.
            var reply = await Task.Run(Console.ReadLine, CancellationToken.None).WaitAsync(cancellationToken).ConfigureAwait(false);
            if (reply?.Trim().ToLowerInvariant() is null or "n" or "no")
            {
                return null;
            }

            if (question.ParseReply(reply) is { } allowed)
            {
                return allowed;
            }
        }
    }
}
