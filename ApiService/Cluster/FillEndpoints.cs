using System.ComponentModel;
using System.Globalization;
using ApiService.Clients;
using ApiService.Problems;
using ApiService.Topologies;
using Microsoft.AspNetCore.Http.HttpResults;

namespace ApiService.Cluster;

/// <summary>Defines the endpoint that fills the cluster with test data.</summary>
internal static class FillEndpoints
{
    /// <summary>
    /// The default number of keys to write. This is enough to show an even distribution across the masters and completes quickly.
    /// </summary>
    public const int DefaultCount = 10_000;

    /// <summary>
    /// The maximum number of keys to write. This many keys use about 1 GB across all masters and take about a minute to write.
    /// </summary>
    public const int MaxCount = 10_000_000;

    public static void MapFill(this IEndpointRouteBuilder routes) =>
        routes.MapMethods("/fillcluster", [HttpMethods.Get, HttpMethods.Post], Fill)
            .WithTags("cluster")
            .WithSummary("Fills the cluster with test keys and returns the number written to each primary.")
            .WithMetadata(new BoundToMode(ClusterEndpoints.Mode), new WritesData())
            .ProducesProblem(StatusCodes.Status503ServiceUnavailable);

    private static async Task<Results<Ok<FillAnswer>, ValidationProblem>> Fill(
        [Description("The number of keys to write, from 1 to 10,000,000. The default is 10,000.")] string? count,
        ConfiguredTopologies topologies,
        TimeProvider time,
        CancellationToken cancellationToken)
    {
        if (ParseCount(count) is not { } keyCount)
        {
            return ProblemFactory.Invalid("count", $"'{count}' is not an integer from 1 to {MaxCount}.");
        }

        if (topologies.Cluster is not { } cluster)
        {
            return ProblemFactory.Invalid("mode", topologies.GetNotFoundMessage(ClusterEndpoints.Mode));
        }

        var start = time.GetTimestamp();
        var result = await cluster.FillAsync(keyCount, cancellationToken);
        return TypedResults.Ok(FillAnswer.From(result, time.GetElapsedTime(start), cluster.ClientName()));
    }

    /// <summary>
    /// Parses the <c>count</c> query parameter. Returns the default if it is omitted, or <see langword="null"/> if it is invalid or out of
    /// range.
    /// </summary>
    internal static int? ParseCount(string? text) =>
        text is null ? DefaultCount
        : int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var count) && count is >= 1 and <= MaxCount ? count
        : null;
}
