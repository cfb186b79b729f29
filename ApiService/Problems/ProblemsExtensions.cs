namespace ApiService.Problems;

/// <summary>Configures problem details responses for all errors, including routing errors such as 404, 405 and 415.</summary>
internal static class ProblemsExtensions
{
    private const string MediaTypeNeeded =
        "The request's media type is missing or unsupported. Set the header Content-Type: application/json.";

    public static void AddProblems(this WebApplicationBuilder builder)
    {
        builder.Services.AddProblemDetails(problems => problems.CustomizeProblemDetails = context =>
        {
            if (context.ProblemDetails.Status == StatusCodes.Status415UnsupportedMediaType)
            {
                context.ProblemDetails.Detail ??= MediaTypeNeeded;
            }
        });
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
