using System.Diagnostics;
using System.Text;

namespace ApiService.Tests.Support;

/// <summary>Runs the API service in a separate process so that tests can check its settings files, exit code and error output.</summary>
internal sealed class ApiProcess : IDisposable
{
    private const string ListeningOn = "Now listening on: ";

    /// <summary>
    /// The timeout for waits on the process. Startup takes about a second, but can take longer while other tests are running.
    /// </summary>
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(60);

    private readonly Process _process;
    private readonly Task<string> _output;
    private readonly Task<string> _errors;
    private readonly TaskCompletionSource<Uri> _address = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private ApiProcess(Process process)
    {
        _process = process;
        _errors = process.StandardError.ReadToEndAsync();
        _output = ReadOutputAsync(process.StandardOutput);
    }

    public static ApiProcess Start(IReadOnlyList<(string Setting, string Value)> settings, string environment = "Production")
    {
        var start = new ProcessStartInfo("dotnet", Path.Combine(AppContext.BaseDirectory, "ApiService.dll"))
        {
            WorkingDirectory = AppContext.BaseDirectory,
            UseShellExecute = false,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        start.Environment["DOTNET_ENVIRONMENT"] = environment;
        start.Environment["Access__Local"] = "true";
        foreach (var (setting, value) in settings)
        {
            start.Environment[setting.Replace(":", "__", StringComparison.Ordinal)] = value;
        }

        return new ApiProcess(Process.Start(start)!);
    }

    public async Task<int> ExitCodeAsync()
    {
        await _process.WaitForExitAsync().WaitAsync(WaitTimeout);
        return _process.ExitCode;
    }

    public Task<string> OutputAsync() => _output.WaitAsync(WaitTimeout);

    public Task<string> ErrorsAsync() => _errors.WaitAsync(WaitTimeout);

    public Task<Uri> AddressAsync() => _address.Task.WaitAsync(WaitTimeout);

    public void Dispose()
    {
        if (!_process.HasExited)
        {
            _process.Kill();
            _process.WaitForExit();
        }

        _process.Dispose();
    }

    private async Task<string> ReadOutputAsync(StreamReader output)
    {
        var text = new StringBuilder();
        while (await output.ReadLineAsync() is { } line)
        {
            text.AppendLine(line);
            if (line.IndexOf(ListeningOn, StringComparison.Ordinal) is var start and >= 0)
            {
                _address.TrySetResult(new Uri(line[(start + ListeningOn.Length)..]));
            }
        }

        _address.TrySetException(new InvalidOperationException($"The service exited: {await _errors}"));
        return text.ToString();
    }
}
