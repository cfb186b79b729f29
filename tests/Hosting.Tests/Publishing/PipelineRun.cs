using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using TestServers;

namespace Hosting.Tests.Publishing;

/// <summary>
/// Runs an AppHost the way the Aspire CLI does for a pipeline command, with an isolated output directory and deployment state.
/// </summary>
internal sealed class PipelineRun : IDisposable
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);

    private readonly TemporaryDirectory _folder = new();

    /// <summary>Gets the log output of the most recent run.</summary>
    public string Log { get; private set; } = string.Empty;

    public string GetPath(string file) => Path.Combine(_folder.Path, "output", file);

    public void DeleteState() => Directory.Delete(Path.Combine(_folder.Path, "home"), recursive: true);

    /// <summary>
    /// Runs a pipeline step, or all steps if <paramref name="step"/> is null. Returns the errors, or an empty string if the run succeeded.
    /// </summary>
    public async Task<string> RunAsync(string? step, Action<IDistributedApplicationBuilder> configure, params string[] settings)
    {
        using var logs = new RecordedLogs();
        var builder = TestApplication.NewBuilder(
        [
            "--operation=publish", $"--output-path={GetPath("")}", $"--ASPIRE_HOME={Path.Combine(_folder.Path, "home")}",
            "--environment=Production", .. step is null ? [] : new[] { $"--step={step}" }, .. settings,
        ]);
        builder.Services.AddLogging(logging => logging.ClearProviders().AddProvider(logs));
        configure(builder);
        await using var application = builder.Build();
        var errors = new List<string>();
        try
        {
            using var deadline = new CancellationTokenSource(Timeout);
            await application.RunAsync(deadline.Token);
            Assert.False(deadline.IsCancellationRequested, "The pipeline didn't finish.");
        }
        catch (DistributedApplicationException failure)
        {
            errors.Add(failure.Message);
        }

        Log = string.Join('\n', logs.Entries.Select(line => line.Text));
        return string.Join('\n', errors.Concat(logs.Entries.Where(line => line.Level >= LogLevel.Error).Select(line => line.Text)));
    }

    public void Dispose() => _folder.Dispose();
}
