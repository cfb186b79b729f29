using ApiService.Clients;
using ApiService.Problems;
using ApiService.Topologies;
using Microsoft.AspNetCore.Http.HttpResults;
using RedisLib;

namespace ApiService.Cluster;

/// <summary>Defines the endpoints that report the state of the Redis Cluster.</summary>
internal static class ClusterEndpoints
{
    /// <summary>The name of the mode that the cluster endpoints always use.</summary>
    public static readonly string Mode = ModeNames.Of(RedisMode.Cluster);

    public static void MapCluster(this IEndpointRouteBuilder routes)
    {
        var cluster = routes.MapGroup("/cluster")
            .WithTags("cluster")
            .WithMetadata(new BoundToMode(Mode))
            .ProducesProblem(StatusCodes.Status503ServiceUnavailable);
        cluster.MapGet("/info", Info).WithSummary("Returns the fields of CLUSTER INFO and the name of the client library used.");
        cluster.MapGet("/nodes", Nodes).WithSummary("Returns the nodes listed by CLUSTER NODES.");
    }

    private static async Task<Results<Ok<IReadOnlyDictionary<string, string>>, ValidationProblem>> Info(
        ConfiguredTopologies topologies, CancellationToken cancellationToken)
    {
        if (topologies.Cluster is not { } cluster)
        {
            return ProblemFactory.Invalid("mode", topologies.GetNotFoundMessage(Mode));
        }

        var info = await cluster.ClusterInfoAsync(cancellationToken);
        return TypedResults.Ok<IReadOnlyDictionary<string, string>>(
            new OrderedDictionary<string, string>(info) { ["client"] = cluster.ClientName() });
    }

    private static async Task<Results<Ok<ClusterNodeAnswer[]>, ValidationProblem>> Nodes(
        ConfiguredTopologies topologies, CancellationToken cancellationToken)
    {
        if (topologies.Cluster is not { } cluster)
        {
            return ProblemFactory.Invalid("mode", topologies.GetNotFoundMessage(Mode));
        }

        var nodes = await cluster.ClusterNodesAsync(cancellationToken);
        return TypedResults.Ok(nodes.Select(node => ClusterNodeAnswer.From(node, cluster.ClientName())).ToArray());
    }
}
