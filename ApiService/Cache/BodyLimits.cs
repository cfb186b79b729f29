using System.Threading.RateLimiting;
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

        var limiter = context.RequestServices.GetRequiredService<ConcurrencyLimiter>();
        using var turn = isLarge ? await limiter.AcquireAsync(1, context.RequestAborted) : null;
        await (turn is { IsAcquired: false } ? RejectAsync(context) : next(context));
    }

    private static Task RejectAsync(HttpContext context)
    {
        context.Response.Headers.RetryAfter = "1";
        return TypedResults.Problem(new ProblemDetails
        {
            Status = StatusCodes.Status503ServiceUnavailable,
            Title = "The service is overloaded",
            Detail = $"{MaxWaitingBodies} large request bodies are already waiting. Send fewer concurrent requests or smaller values.",
            Extensions = { ["mayHaveBeenApplied"] = false },
        }).ExecuteAsync(context);
    }
}
