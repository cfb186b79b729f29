namespace ApiService.Problems;

/// <summary>Configures problem details responses for all errors, including routing errors such as 404, 405 and 415.</summary>
internal static class ProblemsExtensions
{
    private const string MediaTypeNeeded =
        "The request's media type is missing or unsupported. Set the header Content-Type: application/json.";

    public static void AddProblems(this WebApplicationBuilder builder)
    {
        builder.Services.AddProblemDetails(problems => problems.CustomizeProblemDetails = context =>
            context.ProblemDetails.Detail ??= context.ProblemDetails.Status switch
            {
                StatusCodes.Status413PayloadTooLarge => "The request body is too large. Send a smaller value.",
                StatusCodes.Status415UnsupportedMediaType => MediaTypeNeeded,
                _ => null,
            });

        // Let FailureHandler explain binding errors. Outside Development, they would otherwise have only a status code.
        builder.Services.Configure<RouteHandlerOptions>(routes => routes.ThrowOnBadRequest = true);
        builder.Services.AddExceptionHandler<FailureHandler>();
    }

    public static void UseProblems(this WebApplication app)
    {
        app.UseExceptionHandler();
        app.UseStatusCodePages();

        // Add routing explicitly. Otherwise it would run before the error-handling middleware above, which couldn't handle its errors.
        app.UseRouting();
    }
}
