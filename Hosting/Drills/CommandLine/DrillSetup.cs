namespace RedisTopologies.Hosting.Drills.CommandLine;

/// <summary>Resolves the names and paths on the command line, so that a mistake is reported before anything starts.</summary>
internal sealed class DrillSetup
{
    private readonly string _appHostDirectory;
    private readonly string _userDirectory;

    /// <summary>Initializes a new instance, and validates the arguments.</summary>
    /// <exception cref="DistributedApplicationException">An argument names something that doesn't exist or can't be drilled.</exception>
    public DrillSetup(DrillCommandLine line, IReadOnlyList<DrillSlot> slots, string appHostDirectory)
    {
        (Line, Slot, _appHostDirectory) = (line, FindSlot(line.Resource, slots), appHostDirectory);

        // 'dotnet run' changes to the AppHost's directory, but a POSIX shell leaves its own in PWD.
        _userDirectory = Path.GetRelativePath(appHostDirectory, Environment.CurrentDirectory) == "."
            && Environment.GetEnvironmentVariable("PWD") is { } shell && Path.IsPathFullyQualified(shell) && Directory.Exists(shell)
                ? shell
                : Environment.CurrentDirectory;
        var options = new DrillOptions();
        Configure(options);
        var named = options.Requests.Select(one => one.Resource).OfType<string>();
        Targets = [.. named.Except(Slot.Comparison?.Apps ?? [], StringComparer.OrdinalIgnoreCase).Select(FindResource)];
        Validate(options);
    }

    public DrillCommandLine Line { get; }

    public DrillSlot Slot { get; }

    /// <summary>Gets the resources that the listed requests name, except the compared apps, which the drill starts itself.</summary>
    public IReadOnlyList<IResource> Targets { get; }

    /// <summary>Gets the names of the listed jobs. Those that the AppHost lists are included once the drill has begun.</summary>
    public IReadOnlyList<string> Jobs { get; private set; } = [];

    /// <inheritdoc cref="DrillOptions.Omissions"/>
    public List<string> Omissions { get; } = [];

    private IEnumerable<IResource> Resources => Slot.Topology.Services.Model.Resources;

    /// <summary>Applies the command line to the options that the AppHost has set.</summary>
    public void Configure(DrillOptions options)
    {
        var first = options.Requests.Count;
        Line.Arguments.ApplyTo(options);
        Jobs = [.. options.Jobs];
        options.IsStandalone = true;
        options.Omissions.AddRange(Omissions);
        options.ReportDirectory = Line.ReportDirectory is { } path ? Path.GetFullPath(path, _userDirectory) : options.ReportDirectory;
        for (var index = first; index < options.Requests.Count; index++)
        {
            options.Requests[index] = Locate(options.Requests[index]);
        }
    }

    private static DrillSlot FindSlot(string? name, IReadOnlyList<DrillSlot> slots)
    {
        var candidates = slots.Where(slot => slot.Topology.Resource.Settings.FaultInjection).ToList();
        var names = string.Join(", ", candidates.Select(slot => slot.Topology.Name));
        return candidates.FindAll(slot => name?.Equals(slot.Topology.Name, StringComparison.OrdinalIgnoreCase) ?? true) is [var only]
            ? only
            : throw new DistributedApplicationException(
                candidates.Count == 0 ? "No Redis resource has fault injection. Call WithFaultInjection() on the one to drill."
                : name is null ? $"Specify one of these resources after --drill: {names}."
                : $"'{name}' isn't a Redis resource with fault injection. Call WithFaultInjection() on it, or specify one of: {names}.");
    }

    private static void EnsureWritable(string directory)
    {
        try
        {
            var probe = Path.Combine(Directory.CreateDirectory(directory).FullName, Path.GetRandomFileName());
            File.Create(probe, bufferSize: 1, FileOptions.DeleteOnClose).Dispose();
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw new DistributedApplicationException(
                $"Reports can't be saved in {directory}. Specify another --{OptionNames.ReportDirectory}. {failure.Message}", failure);
        }
    }

    private void Validate(DrillOptions options)
    {
        var plan = Slot.Topology.Plan;
        if ((plan.Decision.Error is null ? plan.Faults.UnavailableReason : $"{plan.Name} can't run: {plan.Decision.Reason}") is { } reason)
        {
            throw new DistributedApplicationException(reason);
        }

        Execution.Drill.Validate(plan, options);
        foreach (var name in options.Accepted.Select(one => one.Resource).Except([Apps.DrilledApp.CallbackName]).Concat(Jobs))
        {
            _ = FindResource(name);
        }

        if (options.ReportDirectory is { } directory)
        {
            EnsureWritable(directory);
        }
    }

    private IResource FindResource(string name) =>
        Resources.FirstOrDefault(one => one.Name.Equals(name, StringComparison.OrdinalIgnoreCase))
            ?? throw new DistributedApplicationException($"There is no resource named '{name}'. The apps are: "
                + $"{string.Join(", ", Resources.Where(ResourceStates.IsAutomaticApp).Select(one => one.Name))}.");

    /// <summary>Makes the path of a file absolute. If the shell's directory is unknown, it's probably above the AppHost's.</summary>
    private RequestSource Locate(RequestSource source)
    {
        if (source.File is not { } file)
        {
            return source;
        }

        var projects = (source.Resource is null ? Resources.Where(ResourceStates.IsAutomaticApp) : [FindResource(source.Resource)])
            .Select(AppFiles.GetDirectory);
        string[] paths = [.. projects.OfType<string>().Prepend(_userDirectory).Concat(AppFiles.GetAncestors(_appHostDirectory))
            .Select(directory => Path.GetFullPath(Path.Combine(directory, file)))];
        var found = Array.Find(paths, File.Exists) ?? throw new DistributedApplicationException($"{paths[0]} doesn't exist.");
        return source with { File = found };
    }
}
