using System.Threading.RateLimiting;
using ApiService.Problems;
using Microsoft.AspNetCore.Http.Metadata;
using Microsoft.AspNetCore.Mvc;
using Microsoft.Net.Http.Headers;

namespace ApiService.Cache;

/// <summary>Limits the charsets of request bodies, and the number of large bodies that are in memory at the same time.</summary>
internal static class BodyLimits
{
    /// <summary>The size from which a body waits for its turn. Smaller ones never wait, even behind a stalled topology.</summary>
    public const int LargeBodyBytes = 256 * 1024;

    /// <summary>The number of large bodies that are processed at once. Each needs about five times its size in memory.</summary>
    public const int MaxLargeBodies = 1;

    /// <summary>The number of large bodies that can wait. Kestrel buffers 1 MB of each.</summary>
    public const int MaxWaitingBodies = 64;

    /// <summary>The time that a large body can wait, because a slow client can keep its turn for a long time.</summary>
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
            // Binding doesn't understand a quoted charset.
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
        // Look at the start of the body, because many clients send no Content-Length.
        var start = (await context.Request.BodyReader.ReadAtLeastAsync(LargeBodyBytes, context.RequestAborted)).Buffer;
        var isLarge = start.Length >= LargeBodyBytes;
        context.Request.BodyReader.AdvanceTo(start.Start);

        using var turn = isLarge ? await WaitForTurnAsync(context) : null;
        await (isLarge && turn is not { IsAcquired: true } ? RejectAsync(context) : next(context));
    }

    /// <summary>Returns the result of waiting for a turn, or null if the wait timed out.</summary>
    private static async Task<RateLimitLease?> WaitForTurnAsync(HttpContext context)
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
