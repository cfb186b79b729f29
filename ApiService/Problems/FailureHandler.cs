using System.Diagnostics;
using System.Globalization;
using ApiService.Clients;
using ApiService.Topologies;
using Microsoft.AspNetCore.Diagnostics;
using Microsoft.AspNetCore.Mvc;
using RedisLib;

namespace ApiService.Problems;

/// <summary>
/// Converts unhandled exceptions to problem details responses. Responses never include a stack trace, even in Development, and stack traces
/// are logged only for unexpected errors.
/// </summary>
internal sealed class FailureHandler(ConfiguredTopologies topologies, ILogger<FailureHandler> logger) : IExceptionHandler
{
    /// <summary>The placeholder logged as the node name when a failure isn't associated with a node.</summary>
    private const string NoNode = "no node";

    public async ValueTask<bool> TryHandleAsync(HttpContext httpContext, Exception exception, CancellationToken cancellationToken)
    {
        var problem = exception switch
        {
            BadHttpRequestException { StatusCode: StatusCodes.Status400BadRequest } =>
                ProblemFactory.InvalidBody(exception.InnerException).ProblemDetails,
            BadHttpRequestException bad => new ProblemDetails { Status = bad.StatusCode, Detail = bad.Message },
            _ when RedisFailure.From(exception) is { } failure => Describe(httpContext, failure),
            _ => Unexpected(httpContext, exception),
        };
        await TypedResults.Problem(problem).ExecuteAsync(httpContext);
        return true;
    }

    private ProblemDetails Describe(HttpContext context, RedisFailure failure)
    {
        var topology = GetTopologyName(context);
        ProblemsLog.CallFailed(
            logger, context.Request.Method, topology, failure.Node?.ToString() ?? NoNode, failure.Status, failure.Detail);
        if (failure.RetryAfterSeconds is { } seconds)
        {
            context.Response.Headers.RetryAfter = seconds.ToString(CultureInfo.InvariantCulture);
        }

        // Omit mayHaveBeenApplied for reads, because they don't modify data.
        var isWrite = GetFailedEndpoint(context)?.Metadata.GetMetadata<WritesData>() is not null;
        return ProblemFactory.From(
            isWrite ? failure : failure with { MayHaveBeenApplied = null }, topology, topologies.Default.ClientName());
    }

    private ProblemDetails Unexpected(HttpContext context, Exception exception)
    {
        ProblemsLog.Unexpected(logger, context.Request.Method, Activity.Current?.Id ?? context.TraceIdentifier, exception);
        return new ProblemDetails
        {
            Status = StatusCodes.Status500InternalServerError,
            Title = "An unexpected error occurred",
            Detail = "For details, search the service's log for the traceId in this response.",
        };
    }

    /// <summary>
    /// Returns the name of the topology that a request targets, taken from the route value, the endpoint metadata, or the default mode, in
    /// that order.
    /// </summary>
    private string GetTopologyName(HttpContext context)
    {
        return context.Features.Get<IExceptionHandlerFeature>()?.RouteValues?["mode"] as string
            ?? GetFailedEndpoint(context)?.Metadata.GetMetadata<BoundToMode>()?.Name
            ?? ModeNames.Of(topologies.Default.Mode);
    }

    /// <summary>
    /// Returns the endpoint that threw the exception. The exception handler middleware clears the endpoint from the context and stores it
    /// in <see cref="IExceptionHandlerFeature"/>.
    /// </summary>
    private static Endpoint? GetFailedEndpoint(HttpContext context) => context.Features.Get<IExceptionHandlerFeature>()?.Endpoint;
}

/// <summary>Endpoint metadata indicating that the endpoint always uses the same mode.</summary>
/// <param name="Name">The name of the mode.</param>
internal sealed record BoundToMode(string Name);

/// <summary>
/// Endpoint metadata indicating that the endpoint writes data. Its error responses report whether the write may have been applied.
/// </summary>
internal sealed record WritesData;
