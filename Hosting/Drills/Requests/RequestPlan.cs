using RedisTopologies.Hosting.Drills.Requests.HttpFiles;
using RedisTopologies.Hosting.Drills.Requests.Journeys;
using RedisTopologies.Hosting.Drills.Timeline;

namespace RedisTopologies.Hosting.Drills.Requests;

/// <summary>Reads the requests that the user has listed, and assigns each to a resource.</summary>
/// <param name="running">The resources that are running.</param>
/// <param name="apps">The resources that use Redis.</param>
/// <param name="appHostDirectory">The AppHost's directory.</param>
internal sealed class RequestPlan(IReadOnlyList<IResource> running, IReadOnlyList<IResource> apps, string appHostDirectory)
{
    /// <summary>The maximum number of requests. Each is sent every second.</summary>
    private const int MaxRequests = 50;

    private readonly IResource[] _servers = [.. running.Where(resource => GetOrigin(resource) is not null)];
    private readonly List<(IResource Resource, string Label)> _labels = [];

    private string ServerNames =>
        _servers.Length == 0 ? "None has one" : $"These have one: {string.Join(", ", _servers.Select(one => one.Name))}";

    /// <summary>Returns the scheme, host and port of a resource, or null if it has no HTTP endpoint.</summary>
    /// <remarks>HTTPS is preferred, because an app may answer HTTP with a redirection that doesn't use Redis.</remarks>
    public static string? GetOrigin(IResource resource) => GetEndpoints(resource).MaxBy(endpoint => endpoint.Scheme == "https")?.Url;

    /// <summary>Determines whether requests to a resource reuse their connections, as browsers and proxies do.</summary>
    /// <remarks>
    /// Work that follows a response, such as refreshing a session, delays the next request on its connection. However, only new connections
    /// reach every replica or worker process.
    /// </remarks>
    public static bool KeepsAlive(IResource resource) => resource is ProjectResource && resource.GetReplicaCount() == 1;

    /// <summary>Returns the traffic of each resource, and warns about the requests that are skipped.</summary>
    /// <exception cref="DistributedApplicationException">A file or a resource can't be found, or a file is invalid.</exception>
    public ILookup<IResource, ITraffic> Resolve(DrillOptions options, TimeProvider time, Action<string> warn)
    {
        _labels.Clear();
        return options.Requests.SelectMany(source => Read(source, options, time, warn)).ToLookup(one => one.Resource, one => one.Traffic);
    }

    private static IEnumerable<EndpointReference> GetEndpoints(IResource resource) => (resource as IResourceWithEndpoints)?.GetEndpoints()
        .Where(endpoint => endpoint is { IsAllocated: true, Scheme: "http" or "https" }) ?? [];

    private static HttpFile ReadFile(string path, string? environment, Action<string> warn)
    {
        try
        {
            return new(Path.GetFileName(path), HttpDirectory.ReadText(path), new(new(Path.GetDirectoryName(path)!), environment, warn));
        }
        catch (UnusableRequestException failure)
        {
            throw new DistributedApplicationException($"{failure.Message}.", failure);
        }
    }

    private static void RecordSkipped(HttpFile file, DrillOptions options)
    {
        if (file.Requests.Where(request => request.Error is not null).ToList() is [_, ..] skipped)
        {
            options.Omissions.Add(Units.Count(skipped.Count, "skipped request"));
            options.MissingSteps.AddRange(skipped
                .Where(one => one.HasExpectation || one.SignsIn == true || (SignInRules.LooksLikeSignIn(one.Request) && !one.IsRemote))
                .Select(one => $"{one.Title} in line {one.Line} can't be sent, because {one.Error}."));
        }
    }

    private List<(IResource Resource, ITraffic Traffic)> Read(
        RequestSource source, DrillOptions options, TimeProvider time, Action<string> warn)
    {
        var named = source.Resource is null
            ? null
            : FindServer(source.Resource) ?? throw new DistributedApplicationException($"{DescribeUnknown(source.Resource)}.");
        if (source.Request is { } request)
        {
            var resource = named ?? Infer(request.Label, path: null);
            var label = AddLabel(resource, request);
            request = request with { KeepsAlive = KeepsAlive(resource) };
            return [(resource, new SingleRequest(label, request, GetOrigin(resource)!, new(options.IsStandalone), time))];
        }

        var path = FindFile(source.File!, named is null ? _servers : [named]);
        var file = ReadFile(path, options.HttpEnvironment, warn);
        var receivers = Assign(file, named, () => Infer(source.File!, path));
        receivers.ToList().ForEach(one => one.Key.Request = one.Key.Request with { KeepsAlive = KeepsAlive(one.Value) });
        var context = new JourneyContext(
            receivers.ToDictionary(one => one.Key, one => GetOrigin(one.Value)!),
            [.. _servers.SelectMany(GetEndpoints).Select(endpoint => new Uri(endpoint.Url))],
            time);
        RecordSkipped(file, options);
        var planner = new JourneyPlanner(file, context, alwaysSignsIn: options.IsStandalone);
        file.Report(warn);

        var (groups, visitor) = (planner.Group(), new Visitor());
        var labels = groups.SelectMany(group => group, (group, step) => (Resource: receivers[group[^1]], Step: step))
            .OrderBy(one => one.Step.Line).ToDictionary(one => one.Step, one => AddLabel(one.Resource, one.Step.Request));
        return groups.ConvertAll(group => (receivers[group[^1]], planner.Create(group, labels, visitor)));
    }

    /// <summary>Returns the resource that receives each usable request of a file.</summary>
    private Dictionary<FileRequest, IResource> Assign(HttpFile file, IResource? named, Func<IResource> infer)
    {
        foreach (var request in file.Requests.Where(one => one.Resource is not null && FindServer(one.Resource) is null))
        {
            request.Error ??= DescribeUnknown(request.Resource!);
        }

        // If a file has only one address, the resource that the user named replaces it.
        var usesPorts = named is null || file.Requests.DistinctBy(request => request.Port).Skip(1).Any();
        return file.GetUsable().ToDictionary(request => request, request => FindServer(request.Resource)
            ?? Array.Find(_servers, server => usesPorts && GetEndpoints(server).Any(endpoint => endpoint.Port == request.Port))
            ?? named ?? infer());
    }

    /// <summary>Returns a label that's unique within a resource.</summary>
    private string AddLabel(IResource resource, DrillRequest request)
    {
        _labels.Add((resource, request.Label));
        var count = _labels.Count <= MaxRequests
            ? _labels.Count(one => one == _labels[^1])
            : throw new DistributedApplicationException(
                $"A drill can send at most {MaxRequests} different requests. List only those that use Redis.");
        return count == 1 ? request.Label : $"{request.Label} ({count})";
    }

    private IResource? FindServer(string? name) => Array.Find(_servers, one => one.Name.Equals(name, StringComparison.OrdinalIgnoreCase));

    private string DescribeUnknown(string name) => $"'{name}' isn't a running resource with an HTTP endpoint. {ServerNames}";

    private IResource Infer(string subject, string? path) =>
        Array.FindAll(_servers, one => path is not null && AppFiles.GetDirectory(one) == Path.GetDirectoryName(path)) is [var owner] ? owner
        : _servers.Intersect(apps).ToArray() is [var only] ? only
        : throw new DistributedApplicationException(
            $"Name the resource that receives {subject}, as in 'api:/products'. It needs an HTTP endpoint. {ServerNames}.");

    /// <summary>Looks for a file in the resources' directories, the AppHost's directory, and the solution's directory above it.</summary>
    private string FindFile(string file, IResource[] resources)
    {
        string[] directories =
            [.. resources.Select(AppFiles.GetDirectory).OfType<string>(), .. AppFiles.GetAncestors(appHostDirectory).Take(2)];
        return directories.Select(directory => Path.GetFullPath(file, directory)).FirstOrDefault(File.Exists)
            ?? throw new DistributedApplicationException(Path.IsPathRooted(file)
                ? $"{file} doesn't exist."
                : $"{file} doesn't exist in {string.Join(" or ", directories.Distinct())}.");
    }
}
