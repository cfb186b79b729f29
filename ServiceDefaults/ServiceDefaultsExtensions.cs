using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using ServiceDefaults.Health;
using ServiceDefaults.Resilience;
using ServiceDefaults.Telemetry;

namespace ServiceDefaults;

/// <summary>
/// Provides extension methods that add telemetry, health endpoints and HTTP resilience to each service in the application.
/// </summary>
public static class ServiceDefaultsExtensions
{
    /// <summary>Registers telemetry, the system <see cref="TimeProvider"/>, the liveness check and HTTP client resilience.</summary>
    public static TBuilder AddServiceDefaults<TBuilder>(this TBuilder builder)
        where TBuilder : IHostApplicationBuilder
    {
        builder.Services.TryAddSingleton(TimeProvider.System);
        builder.AddTelemetry();
        builder.AddLivenessCheck();
        builder.Services.AddHttpResilience();
        return builder;
    }

    /// <summary>Maps the <c>/health</c> readiness endpoint and the <c>/alive</c> liveness endpoint.</summary>
    public static WebApplication MapDefaultEndpoints(this WebApplication app)
    {
        app.MapHealth();
        return app;
    }
}
