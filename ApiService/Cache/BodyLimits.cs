using System.Threading.RateLimiting;
using ApiService.Problems;
using Microsoft.AspNetCore.Http.Metadata;
using Microsoft.AspNetCore.Mvc;
using Microsoft.Net.Http.Headers;

namespace ApiService.Cache;

/// <summary>Limits the charsets of request bodies, and the number of large bodies that are in memory at the same time.</summary>
internal static class BodyLimits
{
    /// <summary>The minimum size of a large request body, in bytes. Smaller bodies bypass the concurrency limit.</summary>
    public const int LargeBodyBytes = 256 * 1024;

    /// <summary>The number of large bodies that are processed at once. Each needs about five times its size in memory.</summary>
    public const int MaxLargeBodies = 1;

    /// <summary>The maximum number of queued requests with a large body. Kestrel buffers up to 1 MB for each.</summary>
    public const int MaxWaitingBodies = 64;

    /// <summary>The maximum time that a request stays in the queue. A slow client can hold the permit for much longer.</summary>
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(30);

    /// <summary>The accepted charsets. With any other, binding would silently replace invalid bytes, or fail with status 500.</summary>
    private static readonly string[] Charsets = ["utf-8", "iso-8859-1"];

    public static void AddBodyLimits(this WebApplicationBuilder builder) =>
        builder.Services.AddSingleton(_ => new ConcurrencyLimiter(new() { PermitLimit = MaxLargeBodies, QueueLimit = MaxWaitingBodies }));

    /// <summary>Adds the limits to the routes that accept a body. Call this method after routing is added.</summary>
    public static void UseBodyLimits(this WebApplication app) => app.UseWhen(
        context => context.GetEndpoint()?.Metadata.GetMetadata<IAcceptsMetadata>() is not null,
        bodies => bodies.Use(CheckCharset).Use(LimitLargeBodiesAsync));

    private static Task CheckCharset(HttpContext context, RequestDelegate next)
    {
        if (context.Request.GetTypedHeaders().ContentType is { Charset.HasValue: true } type)
        {
            // Remove the quotes around the charset, because JSON model binding throws if they're present.
            type.Charset = HeaderUtilities.RemoveQuotes(type.Charset);
            context.Request.ContentType = Charsets.Contains(type.Charset.Value, StringComparer.OrdinalIgnoreCase)
                ? type.ToString()
                : throw new BadHttpRequestException(
                    $"The charset '{type.Charset}' is not supported. Use charset=utf-8.", StatusCodes.Status415UnsupportedMediaType);
        }

        return next(context);
    }

    private static async Task LimitLargeBodiesAsync(HttpContext context, RequestDelegate next)
    {
        // Buffer the start of the body to determine whether it's large, because many clients send no Content-Length.
        var start = (await context.Request.BodyReader.ReadAtLeastAsync(LargeBodyBytes, context.RequestAborted)).Buffer;
        var isLarge = start.Length >= LargeBodyBytes;
        context.Request.BodyReader.AdvanceTo(start.Start);

        using var lease = isLarge ? await AcquirePermitAsync(context) : null;
        await (isLarge && lease is not { IsAcquired: true } ? RejectAsync(context) : next(context));
    }

    /// <summary>Waits for a permit to process a large body. Returns the lease, or null if the wait times out.</summary>
    private static async Task<RateLimitLease?> AcquirePermitAsync(HttpContext context)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted);
        timeout.CancelAfter(MaxWait);
        try
        {
            return await context.RequestServices.GetRequiredService<ConcurrencyLimiter>().AcquireAsync(1, timeout.Token);
        }
        catch (OperationCanceledException) when (!context.RequestAborted.IsCancellationRequested)
        {
            return null;
        }
    }

    private static Task RejectAsync(HttpContext context)
    {
        const string reason = "Other large request bodies are being processed. Send fewer concurrent requests or smaller values.";
        ProblemsLog.Busy(context.RequestServices.GetRequiredService<ILogger<FailureHandler>>(), context.Request.Method, reason);
        context.Response.Headers.RetryAfter = "1";
        return TypedResults.Problem(new ProblemDetails
        {
            Status = StatusCodes.Status503ServiceUnavailable,
            Title = "The service is overloaded",
            Detail = reason,
            Extensions = { ["mayHaveBeenApplied"] = false },
        }).ExecuteAsync(context);
    }
}
