namespace RedisTopologies.Hosting.Drills.Requests;

/// <summary>Assigns a drill's requests to the two apps that it compares.</summary>
internal static class ComparedRequests
{
    /// <summary>Assigns each request that names no resource to both apps, and warns if the apps still have different requests.</summary>
    public static void ShareRequests(this DrillComparison apps, DrillOptions options, Action<string> warn)
    {
        foreach (var source in options.Requests.FindAll(source => source.Resource is null))
        {
            options.Requests.Remove(source);
            options.Requests.AddRange(source with { Resource = apps.Original }, source with { Resource = apps.Changed });
        }

        var labels = options.Requests
            .ToLookup(one => one.Resource, one => one.Request?.Label ?? one.File, StringComparer.OrdinalIgnoreCase);
        if (!labels[apps.Original].ToHashSet().SetEquals(labels[apps.Changed]))
        {
            warn($"{apps.Original} and {apps.Changed} receive different requests. To send a request to both, omit the resource's name.");
        }
    }
}
