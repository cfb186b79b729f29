namespace RedisTopologies.Hosting.Drills.Requests;

/// <summary>Reads the requests that the user has listed, and assigns each to a resource.</summary>
/// <param name="running">The resources that are running.</param>
/// <param name="apps">The resources that use Redis.</param>
/// <param name="appHostDirectory">The AppHost's directory.</param>
internal sealed class RequestPlan(IReadOnlyList<IResource> running, IReadOnlyList<IResource> apps, string appHostDirectory)
{
    /// <summary>The maximum number of requests. Each is sent every second.</summary>
    private const int MaxRequests = 50;

    /// <summary>Returns the scheme, host and port of a resource, or null if it has no HTTP endpoint.</summary>
    /// <remarks>HTTPS is preferred, because an app may answer HTTP with a redirection that doesn't use Redis.</remarks>
    public static string? GetOrigin(IResource resource) => (resource as IResourceWithEndpoints)?.GetEndpoints()
        .Where(endpoint => endpoint is { IsAllocated: true, Scheme: "http" or "https" })
        .MaxBy(endpoint => endpoint.Scheme == "https")?.Url;

    /// <summary>Returns the traffic of each resource, and warns about the requests that are skipped.</summary>
    /// <exception cref="DistributedApplicationException">A file or a resource can't be found, or a file is invalid.</exception>
    public ILookup<IResource, ITraffic> Resolve(DrillOptions options, TimeProvider time, Action<string> warn)
    {
        var requests = options.Requests.SelectMany(Read).ToArray();
        return requests.Length <= MaxRequests
            ? requests.GroupBy(one => (one.Resource, one.Request.Label)).SelectMany(same => same.Index()).ToLookup(
                one => one.Item.Resource,
                ITraffic (one) => new SingleRequest(
                    one.Index == 0 ? one.Item.Request.Label : $"{one.Item.Request.Label} ({one.Index + 1})",
                    one.Item.Request,
                    GetOrigin(one.Item.Resource)!,
                    new(options.IsStandalone),
                    time))
            : throw new DistributedApplicationException(
                $"A drill can send at most {MaxRequests} different requests. List only those that use Redis.");
    }

    private static string? GetDirectory(IResource resource) => resource switch
    {
        ProjectResource project => Path.GetDirectoryName(project.GetProjectMetadata().ProjectPath),
        ExecutableResource executable => executable.WorkingDirectory,
        _ => null,
    };

    private static IReadOnlyList<DrillRequest> ReadFile(string path)
    {
        try
        {
            return new FileInfo(path).Length <= HttpFile.MaxLength
                ? HttpFile.Parse(Path.GetFileName(path), File.ReadAllText(path))
                : throw new DistributedApplicationException($"{path} is larger than 1 MB. Keep only the requests that use Redis.");
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw new DistributedApplicationException($"{path} can't be read: {failure.Message}", failure);
        }
    }

    private IEnumerable<(IResource Resource, DrillRequest Request)> Read(RequestSource source)
    {
        IResource[] servers = [.. running.Where(resource => GetOrigin(resource) is not null)];
        var names = servers.Length == 0 ? "None has one" : $"These have one: {string.Join(", ", servers.Select(one => one.Name))}";
        var named = source.Resource is null
            ? null
            : Array.Find(servers, one => one.Name.Equals(source.Resource, StringComparison.OrdinalIgnoreCase))
                ?? throw new DistributedApplicationException(
                    $"'{source.Resource}' isn't a running resource with an HTTP endpoint. {names}.");
        var path = source.File is null ? null : FindFile(source.File, named is null ? servers : [named]);
        var owners = Array.FindAll(servers, one => path is not null && GetDirectory(one) == Path.GetDirectoryName(path));
        var resource = named
            ?? (owners is [var owner] ? owner : null)
            ?? (servers.Intersect(apps).ToArray() is [var only] ? only : null)
            ?? throw new DistributedApplicationException(
                $"Name the resource that receives {source.Request?.Label ?? source.File}, as in 'api:/products'. "
                + $"It needs an HTTP endpoint. {names}.");
        return (path is null ? [source.Request!] : ReadFile(path)).Select(request => (resource, request));
    }

    /// <summary>Looks for a file in the resources' directories, the AppHost's directory, and the solution's directory above it.</summary>
    private string FindFile(string file, IResource[] resources)
    {
        string[] directories =
            [.. resources.Select(GetDirectory).Append(appHostDirectory).Append(Path.GetDirectoryName(appHostDirectory)).OfType<string>()];
        return directories.Select(directory => Path.GetFullPath(file, directory)).FirstOrDefault(File.Exists)
            ?? throw new DistributedApplicationException(Path.IsPathRooted(file)
                ? $"{file} doesn't exist."
                : $"{file} doesn't exist in {string.Join(" or ", directories.Distinct())}.");
    }
}
