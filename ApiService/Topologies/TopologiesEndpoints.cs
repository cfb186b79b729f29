using Microsoft.AspNetCore.Http.HttpResults;

namespace ApiService.Topologies;

/// <summary>Defines the endpoint that lists the configured topologies and their health.</summary>
internal static class TopologiesEndpoints
{
    public static void MapTopologies(this IEndpointRouteBuilder routes) =>
        routes.MapGet("/topologies", Describe)
            .WithTags("topologies")
            .WithSummary("Lists the configured topologies with their mode, health, primaries, replicas and node roles.");

    private static async Task<Ok<TopologyAnswer[]>> Describe(ConfiguredTopologies topologies, CancellationToken cancellationToken) =>
        TypedResults.Ok(await Task.WhenAll(topologies.All.Select(async connection => TopologyAnswer.From(
            connection, await connection.DescribeAsync(cancellationToken), connection == topologies.Default))));
}
