using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace AppHost.Settings;

/// <summary>Removes and replaces topologies in the application model. No other resource may refer to them yet.</summary>
internal static class Declarations
{
    /// <summary>Removes a topology, and returns the position that it had in the model.</summary>
    public static int Remove(IResourceBuilder<RedisResource> redis)
    {
        var resources = redis.ApplicationBuilder.Resources;
        var topology = redis.AsTopology().Resource;
        if (resources.OfType<ParameterResource>().FirstOrDefault(one => one.Name == $"{topology.Name}-connectionstring") is { } parameter)
        {
            resources.Remove(parameter);
        }

        var index = resources.IndexOf(topology);
        resources.RemoveAt(index);
        return index;
    }

    /// <summary>Replaces a topology with the one that <paramref name="declare"/> creates from a new <c>AddRedis</c> resource.</summary>
    public static IResourceBuilder<RedisResource> Replace(
        IResourceBuilder<RedisResource> redis, Func<IResourceBuilder<RedisResource>, IResourceBuilder<RedisResource>> declare)
    {
        var builder = redis.ApplicationBuilder;

        // Both AddRedis calls register a health check under the same name, which must be unique.
        builder.Services.PostConfigure<HealthCheckServiceOptions>(options =>
        {
            foreach (var replaced in options.Registrations.ToLookup(check => check.Name).SelectMany(checks => checks.SkipLast(1)))
            {
                options.Registrations.Remove(replaced);
            }
        });
        return Insert(builder, Remove(redis), () => declare(builder.AddRedis(redis.Resource.Name)));
    }

    /// <summary>Moves the resources that <paramref name="add"/> adds to a position. Resources are published in the model's order.</summary>
    public static T Insert<T>(IDistributedApplicationBuilder builder, int index, Func<T> add)
    {
        var following = builder.Resources.Skip(index).ToArray();
        var added = add();
        foreach (var resource in following)
        {
            builder.Resources.Remove(resource);
            builder.Resources.Add(resource);
        }

        return added;
    }
}
