using RedisTopologies.Hosting.Publishing.Compose;

namespace RedisTopologies.Hosting.Publishing.Deployment.Ownership;

/// <summary>Reads the owner of a Compose project.</summary>
/// <remarks>
/// The owner is a label on an empty volume, which outlives the containers as the data does. The data volumes can't have the label, because
/// a volume's labels are immutable.
/// </remarks>
internal sealed class ComposeOwnership(DeploymentContext context, string project)
{
    /// <summary>The Go templates that print the owner of a volume, and the directory from which a container was started.</summary>
    private const string OwnerFormat = "{{index .Labels \"" + DeploymentOwner.Key + "\"}}";
    private const string FolderFormat = "{{index .Config.Labels \"com.docker.compose.project.working_dir\"}}";

    private string Engine => context.Tools.Engine.Command;

    private string Volume => $"{project}.owner";

    private string ProjectFilter => $"label=com.docker.compose.project={project}";

    /// <summary>Returns the ownership record of a Compose project that this package deploys.</summary>
    public Task<OwnerRecord> ReadAsync(string folder) => ReadAsync(
        () => FindDoubtAsync(folder),
        $"To deploy next to it, set {ComposeWriter.ProjectVariable} to another name in "
            + $"{Path.Combine(folder, ComposeWriter.EnvFile)}, or in the shell, which takes precedence.");

    /// <summary>
    /// Returns the record of a project that Aspire's Compose environment deploys. Its name identifies the AppHost, but not the environment.
    /// </summary>
    public Task<OwnerRecord> ReadAspireProjectAsync() => ReadAsync(
        async () => !context.Names.IsProduction && await HasVolumesAsync().ConfigureAwait(false) ? OwnerRecord.NotProduction : null,
        "To deploy next to it, use another container engine, or pass AddDockerComposeEnvironment another name in this environment.");

    private async Task<OwnerRecord> ReadAsync(Func<Task<string?>> findDoubt, string alternative)
    {
        var volumes = await ListVolumesAsync($"label={DeploymentOwner.Key}").ConfigureAwait(false);
        var owner = volumes.Contains(Volume, StringComparer.Ordinal)
            ? string.Concat(await context.Tools.RunAsync([Engine, "volume", "inspect", "--format", OwnerFormat, Volume])
                .ConfigureAwait(false))
            : null;
        return new($"The Docker Compose project '{project}'", owner, owner is null ? await findDoubt().ConfigureAwait(false) : null)
        {
            Alternative = alternative,
            CreateCommand = [Engine, "volume", "create", "--label", $"{DeploymentOwner.Key}={context.Owner}", Volume],
            DeleteCommand = $"{Engine} volume rm {Volume}",
        };
    }

    /// <summary>Returns the reason to suspect that the project's containers or volumes aren't from a directory, or null.</summary>
    private async Task<string?> FindDoubtAsync(string folder)
    {
        var ids = await context.Tools.RunAsync([Engine, "ps", "--all", "--quiet", "--filter", ProjectFilter]).ConfigureAwait(false);
        var sources = ids.Length == 0
            ? []
            : await context.Tools.RunAsync([Engine, "inspect", "--format", FolderFormat, .. ids]).ConfigureAwait(false);
        if (Array.Find(sources, source => IsOtherDeployment(source, folder)) is { } other)
        {
            return $"was started from {other}";
        }

        var isOurs = new FilledRecord(folder).HasUnownedDeployment || sources.Contains(folder, StringComparer.Ordinal);
        return !isOurs && (ids.Length > 0 || await HasVolumesAsync().ConfigureAwait(false)) ? OwnerRecord.NoEvidence : null;
    }

    private async Task<bool> HasVolumesAsync() => (await ListVolumesAsync(ProjectFilter).ConfigureAwait(false)).Length > 0;

    private Task<string[]> ListVolumesAsync(string filter) =>
        context.Tools.RunAsync([Engine, "volume", "ls", "--quiet", "--filter", filter]);

    /// <summary>
    /// Determines whether a directory is another environment's, or has other secrets. The path alone proves nothing, because a build agent
    /// can use a new one for each deployment.
    /// </summary>
    private bool IsOtherDeployment(string other, string folder)
    {
        var name = Path.GetFileName(other);
        var isOtherEnvironment = name != Path.GetFileName(folder)
            && (!context.Names.IsProduction || name.StartsWith($"{ComposeTarget.Name}-", StringComparison.Ordinal));
        return isOtherEnvironment || (ReadEnvFile(other) is { } secrets && secrets != ReadEnvFile(folder));
    }

    private static string? ReadEnvFile(string directory)
    {
        try
        {
            return File.ReadAllText(Path.Combine(directory, ComposeWriter.EnvFile));
        }
        catch (Exception exception) when (exception is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
        catch (UnauthorizedAccessException)
        {
            // The file belongs to another user.
            return string.Empty;
        }
    }
}
