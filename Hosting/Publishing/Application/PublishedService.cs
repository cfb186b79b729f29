namespace RedisTopologies.Hosting.Publishing.Application;

/// <summary>A program of the application that is published beside the topologies: one of its projects, or a container.</summary>
/// <param name="Name">The name of its resource.</param>
/// <param name="Image">
/// The image. One that is built has the name of the program unless the setting <c>Images:{name}</c> has another one.
/// </param>
/// <param name="IsBuilt">Whether the image is built for the deployment, from a project or a Dockerfile.</param>
internal sealed record PublishedService(string Name, string Image, bool IsBuilt)
{
    /// <summary>The name at which others reach it.</summary>
    public string HostName => PublishedName.Of(Name);

    /// <summary>Whether it ends when its work is done, as others of the application expect.</summary>
    public bool IsJob { get; init; }

    public required IReadOnlyDictionary<string, PublishedValue> Environment { get; init; }

    public required IReadOnlyList<PublishedValue> Arguments { get; init; }

    public required IReadOnlyList<PublishedEndpoint> Endpoints { get; init; }

    /// <summary>The command in the image, or null for its own.</summary>
    public string? Entrypoint { get; init; }

    public required int Replicas { get; init; }

    public required IReadOnlyList<PublishedVolume> Volumes { get; init; }

    public required IReadOnlyList<PublishedProbe> Probes { get; init; }

    public string? ContainerName { get; init; }

    /// <summary>Further names at which others reach it.</summary>
    public required IReadOnlyList<string> Aliases { get; init; }

    public ImagePullPolicy? PullPolicy { get; init; }

    /// <summary>The resources that it waits for, and how far they have to be.</summary>
    public IReadOnlyList<WaitAnnotation> Waits { get; init; } = [];

    /// <summary>The parameters that its variables and arguments hold.</summary>
    public IEnumerable<ParameterResource> Parameters => Environment.Values.Concat(Arguments).SelectMany(value => value.Parameters);

    /// <summary>The endpoints for callers from outside, without those that repeat the ports of another.</summary>
    public IEnumerable<PublishedEndpoint> PublicEndpoints =>
        Endpoints.Where(one => one.PublicPort is not null).DistinctBy(one => (one.PublicPort, one.Port, one.IsUdp));

    /// <summary>The names of the volumes that outlast its containers.</summary>
    public IEnumerable<string> KeptVolumes => Volumes.Select(volume => volume.Name).OfType<string>().Distinct(StringComparer.Ordinal);
}

/// <summary>A volume in the container of a program.</summary>
/// <param name="Name">The volume's name, or null for a volume that ends with the container.</param>
/// <param name="Path">The volume's directory in the container.</param>
/// <param name="IsReadOnly">Whether the program only reads it.</param>
internal sealed record PublishedVolume(string? Name, string Path, bool IsReadOnly);

/// <summary>A request by which the target checks a program.</summary>
/// <param name="Kind"><c>Startup</c>, <c>Readiness</c> or <c>Liveness</c>.</param>
/// <param name="Endpoint">The endpoint that gets the request.</param>
/// <param name="Path">The path of the request.</param>
/// <param name="Limits">Times and thresholds, by the names that Kubernetes and Azure both have for them.</param>
internal sealed record PublishedProbe(string Kind, PublishedEndpoint Endpoint, string Path, IReadOnlyList<(string Name, int Value)> Limits);
