using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using System.Text.RegularExpressions;
using TestServers;

namespace AppHost.Tests;

/// <summary>Runs the whole application on free ports.</summary>
/// <remarks>
/// Every child process inherits a marker environment variable so that leftover processes can be found. Redis overwrites its environment
/// with its process title, so Redis servers are identified by their working directory instead.
/// </remarks>
public sealed partial class AppHostProcess : IAsyncDisposable
{
    private const string MarkerVariable = "REDIS_TOPOLOGIES_TEST_RUN";

    /// <summary>
    /// The startup timeout. It allows for an incremental build and for starting 15 servers, three sentinels, the API and the dashboard on
    /// two busy cores.
    /// </summary>
    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(120);

    /// <summary>
    /// The shutdown timeout. It is longer than the time that the orchestrator waits for a process that ignores its termination signal.
    /// </summary>
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(30);

    private readonly Process _process;
    private readonly ConcurrentQueue<string> _output = new();
    private string? _nodeFolders;

    private AppHostProcess(Process process, string marker, Uri apiAddress)
    {
        _process = process;
        Marker = marker;
        ApiAddress = apiAddress;
    }

    public string Marker { get; }

    public Uri ApiAddress { get; }

    public Uri DashboardLogin { get; private set; } = null!;

    /// <summary>Gets or sets the parent directory of the servers that persist their data, or null if no server does.</summary>
    public string? DataDirectory { get; set; }

    /// <summary>Gets the console output of the application so far.</summary>
    public string Output => string.Join('\n', _output);

    /// <summary>Starts the application and waits until it prints the <c>Ready</c> line.</summary>
    public static async Task<AppHostProcess> StartAsync(params string[] arguments)
    {
        var apphost = Begin(arguments);
        try
        {
            await apphost.WaitForLineAsync(ReadyLine());
            return apphost;
        }
        catch
        {
            await apphost.DisposeAsync();
            throw;
        }
    }

    /// <summary>Starts the application as <c>./run</c> does after its build, without waiting for it to be ready.</summary>
    public static AppHostProcess Begin(params string[] arguments)
    {
        var apiPort = FreePorts.Next();
        var directory = Path.Combine(RepositoryRoot, "AppHost");
        var build = new DirectoryInfo(AppContext.BaseDirectory);
        string[] command =
        [
            $"--chdir={directory}", "DOTNET_ENVIRONMENT=Development", "ASPIRE_ALLOW_UNSECURED_TRANSPORT=true",
            "dotnet", Path.Combine("bin", build.Parent!.Name, build.Name, "AppHost.dll"), $"--ApiPort={apiPort}", .. arguments,
        ];
        return Begin("env", command, FreePorts.Next(), apiPort);
    }

    /// <summary>Starts the application with <c>./run</c>, without waiting for it to be ready.</summary>
    public static AppHostProcess Begin(int dashboardPort, int apiPort, params string[] arguments) =>
        Begin(Path.Combine(RepositoryRoot, "run"), [$"--ApiPort={apiPort}", .. arguments], dashboardPort, apiPort);

    /// <summary>Starts the application in a new pseudoterminal. <see cref="Signal"/> then sends signals to the terminal process.</summary>
    public static AppHostProcess BeginInTerminal(params string[] arguments)
    {
        var apiPort = FreePorts.Next();
        var command = string.Join(' ', [Path.Combine(RepositoryRoot, "run"), $"--ApiPort={apiPort}", .. arguments]);
        return Begin("script", ["--quiet", "--command", command, "/dev/null"], FreePorts.Next(), apiPort);
    }

    /// <summary>Starts the application with <c>PATH</c> set to a single directory.</summary>
    public static AppHostProcess BeginWithPath(string folder, params string[] arguments)
    {
        var apiPort = FreePorts.Next();
        string[] command = [$"PATH={folder}", Path.Combine(RepositoryRoot, "run"), $"--ApiPort={apiPort}", .. arguments];
        return Begin("env", command, FreePorts.Next(), apiPort);
    }

    private static AppHostProcess Begin(string program, string[] arguments, int dashboardPort, int apiPort)
    {
        var marker = Guid.NewGuid().ToString("N");

        // Restore the default signal handling. A shell's background jobs can ignore these signals, and child processes inherit that
        // setting.
        var start = new ProcessStartInfo("env", ["--default-signal=HUP,INT", program, .. arguments])
        {
            WorkingDirectory = Path.GetTempPath(),
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            UseShellExecute = false,
        };
        start.Environment[MarkerVariable] = marker;
        start.Environment["ASPNETCORE_URLS"] = $"http://localhost:{dashboardPort}";

        // Ignore the developer certificate so that the test behaves the same on every machine.
        start.Environment["ASPIRE_DEVELOPER_CERTIFICATE_DEFAULT_HTTPS_TERMINATION"] = "false";

        // Remove the test runner's environment variables, which a user wouldn't have.
        foreach (var name in start.Environment.Keys.Where(name => name.StartsWith("MSBUILD", StringComparison.OrdinalIgnoreCase)
            || name.StartsWith("VSTEST", StringComparison.OrdinalIgnoreCase)).ToArray())
        {
            start.Environment.Remove(name);
        }

        var apphost = new AppHostProcess(
            new Process { StartInfo = start, EnableRaisingEvents = true }, marker, new Uri($"http://localhost:{apiPort}"));
        apphost._process.OutputDataReceived += (_, line) => apphost.Collect(line.Data);
        apphost._process.ErrorDataReceived += (_, line) => apphost.Collect(line.Data);
        apphost._process.Start();
        apphost._process.BeginOutputReadLine();
        apphost._process.BeginErrorReadLine();
        return apphost;
    }

    public static string RepositoryRoot { get; } = FindRepositoryRoot();

    public HttpClient CreateApiClient() => new() { BaseAddress = ApiAddress, Timeout = TimeSpan.FromSeconds(30) };

    public async Task WaitForLineAsync(Regex line)
    {
        try
        {
            // Output can still arrive after HasExited becomes true. This task also waits for the remaining output.
            var ended = _process.WaitForExitAsync();
            await Eventually.Is(() => _output.Any(line.IsMatch) || ended.IsCompleted, StartTimeout);
        }
        catch (TimeoutException timeout)
        {
            throw new InvalidOperationException(
                $"The AppHost did not print '{line}' within {StartTimeout.TotalSeconds} s:\n{Output}", timeout);
        }

        if (!_output.Any(line.IsMatch))
        {
            throw new InvalidOperationException($"The AppHost exited with code {_process.ExitCode} before printing '{line}':\n{Output}");
        }
    }

    /// <summary>Returns the command lines of the application's running processes, keyed by process ID.</summary>
    public IReadOnlyDictionary<int, string> GetRunningProcesses()
    {
        var found = new Dictionary<int, string>();
        var foldersBefore = _nodeFolders;
        foreach (var folder in Directory.EnumerateDirectories("/proc"))
        {
            if (int.TryParse(Path.GetFileName(folder), NumberStyles.None, CultureInfo.InvariantCulture, out var id) && BelongsToRun(folder))
            {
                found[id] = ReadOrEmpty($"{folder}/cmdline").Replace('\0', ' ');
                if (found[id].Contains("AppHost.dll", StringComparison.Ordinal))
                {
                    _nodeFolders = Path.Combine(Path.GetTempPath(), $"redis-topologies-{id}-");
                }
            }
        }

        // Process IDs wrap around, so servers can be listed before the AppHost. Scan again if this pass discovered their directory prefix.
        return _nodeFolders == foldersBefore ? found : GetRunningProcesses();
    }

    /// <summary>Sends one of the <see cref="Signals"/> to the top-level process.</summary>
    public void Signal(int signal) => Signals.Send(_process.Id, signal);

    /// <summary>Waits until all of the application's processes have exited, and returns the exit code of the top-level process.</summary>
    public async Task<int> WaitForExitAsync()
    {
        await Eventually.Is(() => _process.HasExited && GetRunningProcesses().Count == 0, StopTimeout);

        // Wait for any remaining output.
        await _process.WaitForExitAsync();
        return _process.ExitCode;
    }

    public async ValueTask DisposeAsync()
    {
        if (!_process.HasExited)
        {
            Signal(Signals.Terminate);
        }

        await Eventually.Is(() => _process.HasExited && GetRunningProcesses().Count == 0, StopTimeout);
        _process.Dispose();
    }

    [GeneratedRegex("^Ready: master-replica, sentinel, cluster, raft", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 5000)]
    public static partial Regex ReadyLine();

    private void Collect(string? line)
    {
        if (line is null)
        {
            return;
        }

        _output.Enqueue(line);
        if (LoginLine().Match(line) is { Success: true } login)
        {
            DashboardLogin = new Uri(login.Groups["url"].Value);
        }
    }

    private bool BelongsToRun(string process) =>
        ReadOrEmpty($"{process}/environ").Contains($"{MarkerVariable}={Marker}", StringComparison.Ordinal)
        || (GetWorkingDirectory(process) is var folder
            && ((_nodeFolders is { } temporary && folder.StartsWith(temporary, StringComparison.Ordinal))
                || (DataDirectory is { } kept && folder.StartsWith(kept, StringComparison.Ordinal))));

    private static string GetWorkingDirectory(string process)
    {
        try
        {
            return new FileInfo($"{process}/cwd").LinkTarget ?? "";
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }

    // Returns an empty string if the file can't be read, for example because the process has just exited.
    private static string ReadOrEmpty(string path)
    {
        try
        {
            return File.ReadAllText(path);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }

    private static string FindRepositoryRoot()
    {
        var folder = AppContext.BaseDirectory;
        while (!File.Exists(Path.Combine(folder, "aspire.sln")))
        {
            folder = Path.GetDirectoryName(folder)
                ?? throw new InvalidOperationException("aspire.sln wasn't found in any parent directory.");
        }

        return folder;
    }

    [GeneratedRegex(@"(?<url>https?://\S+/login\?t=\S+)", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 5000)]
    private static partial Regex LoginLine();
}
