using RedisLib.Administration;

namespace TestServers;

/// <summary>The base class for a set of running Redis servers that haven't been configured into a topology yet.</summary>
public abstract class ServerGroup : IAsyncDisposable
{
    /// <summary>Gets the data nodes.</summary>
    public required IReadOnlyList<RedisProcess> DataNodes { get; init; }

    /// <summary>Gets the Sentinels, or an empty list if the topology has none.</summary>
    public IReadOnlyList<RedisProcess> Sentinels { get; init; } = [];

    /// <summary>Gets the password shared by all servers, or <see langword="null"/> if there is none.</summary>
    public string? Password { get; init; }

    /// <summary>Gets the TLS certificates shared by all servers, or <see langword="null"/> if TLS is disabled.</summary>
    public Certificates? Certificates { get; init; }

    /// <summary>Gets the specification that a topology administrator needs to form the topology.</summary>
    public abstract TopologySpecification Specification { get; }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        foreach (var process in DataNodes.Concat(Sentinels))
        {
            await process.DisposeAsync();
        }

        GC.SuppressFinalize(this);
    }

    /// <summary>Converts server processes to the node list of a topology specification.</summary>
    protected static IReadOnlyList<TopologyNode> ToNodes(IEnumerable<RedisProcess> processes) =>
        [.. processes.Select(process => new TopologyNode(process.Endpoint))];

    /// <summary>Starts several identically configured processes in parallel.</summary>
    protected static async Task<IReadOnlyList<RedisProcess>> StartAsync(int count, RedisProcessOptions options)
    {
        var starts = Enumerable.Range(0, count).Select(_ => RedisProcess.StartAsync(options)).ToList();
        try
        {
            return await Task.WhenAll(starts);
        }
        catch
        {
            foreach (var start in starts.Where(start => start.IsCompletedSuccessfully))
            {
                await (await start).DisposeAsync();
            }

            throw;
        }
    }
}
