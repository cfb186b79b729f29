using RedisTopologies.Hosting.Publishing.Compose;

namespace RedisTopologies.Hosting.Publishing.Deployment.Ownership;

/// <summary>Reads the owner of a Compose project.</summary>
/// <remarks>
/// The owner is a label on an empty volume, which outlives the containers as the data does. The data volumes can't have the label, because
/// a volume's labels are immutable.
/// </remarks>
internal sealed class ComposeOwnership(DeploymentContext context, string project, string folder)
{
    /// <summary>The Go templates that print the owner of a volume, and the directory from which a container was started.</summary>
    private const string OwnerFormat = "{{index .Labels \"" + DeploymentOwner.Key + "\"}}";
    private const string FolderFormat = "{{index .Config.Labels \"com.docker.compose.project.working_dir\"}}";

    private string Engine => context.Tools.Engine.Command;

    private string Volume => $"{project}.owner";

    public async Task<OwnerRecord> ReadAsync()
    {
        var volumes = await context.Tools.RunAsync([Engine, "volume", "ls", "--quiet", "--filter", $"label={DeploymentOwner.Key}"])
            .ConfigureAwait(false);
        var owner = volumes.Contains(Volume, StringComparer.Ordinal)
            ? string.Concat(await context.Tools.RunAsync([Engine, "volume", "inspect", "--format", OwnerFormat, Volume])
                .ConfigureAwait(false))
            : null;
        var other = owner is null ? (await FindFoldersAsync().ConfigureAwait(false)).FirstOrDefault(IsOtherDeployment) : null;
        return new($"The Docker Compose project '{project}'", owner, other is null ? null : $"was started from {other}")
        {
            Alternative = $"To deploy next to it, set {ComposeWriter.ProjectVariable} to another name in "
                + $"{Path.Combine(folder, ComposeWriter.EnvFile)}, or in the shell, which takes precedence.",
            CreateCommand = [Engine, "volume", "create", "--label", $"{DeploymentOwner.Key}={context.Owner}", Volume],
            DeleteCommand = $"{Engine} volume rm {Volume}",
        };
    }

    /// <summary>Returns the directories from which the project's containers were started.</summary>
    private async Task<string[]> FindFoldersAsync()
    {
        var ids = await context.Tools.RunAsync(
            [Engine, "ps", "--all", "--quiet", "--filter", $"label=com.docker.compose.project={project}"]).ConfigureAwait(false);
        return ids.Length == 0
            ? []
            : await context.Tools.RunAsync([Engine, "inspect", "--format", FolderFormat, .. ids]).ConfigureAwait(false);
    }

    /// <summary>
    /// Determines whether a directory is another environment's, or has other secrets. The path alone proves nothing, because a build agent
    /// can use a new one for each deployment.
    /// </summary>
    private bool IsOtherDeployment(string other)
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
