namespace RedisTopologies.Hosting.Drills.Requests.Journeys;

/// <summary>Represents requests that depend on each other or on a sign-in, and run in order.</summary>
/// <param name="steps">The requests of each pass.</param>
/// <param name="anonymous">The cookies of the requests that need no sign-in.</param>
/// <param name="context">The destinations of the requests.</param>
internal sealed class Journey(IReadOnlyList<JourneyStep> steps, Visitor anonymous, JourneyContext context) : ITraffic
{
    public IReadOnlyList<string> Labels { get; } = [.. steps.Select(step => step.Label)];

    public Task RunAsync(RequestSender sender, CancellationToken cancellationToken) =>
        new JourneyPass(steps, anonymous, new(context)).RunAsync(sender, cancellationToken);
}
