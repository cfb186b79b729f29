using RedisTopologies.Hosting.Drills.Timeline;

namespace RedisTopologies.Hosting.Drills.Requests;

/// <summary>Represents an HTTP request that doesn't depend on any other.</summary>
internal sealed class SingleRequest(string label, DrillRequest request, string origin, Visitor visitor, TimeProvider time) : ITraffic
{
    public IReadOnlyList<string> Labels { get; } = [label];

    public DrillRequest Request => request;

    /// <summary>Gets a value indicating whether the latest response asked the visitor to sign in.</summary>
    public bool NeedsLogin { get; private set; }

    /// <summary>Gets or sets a value indicating whether a redirect to a login page counts as a failure.</summary>
    public bool FailsAtLogin { get; set; }

    /// <summary>Gets a value indicating whether the request looks up an item that doesn't exist, so that 404 is a success.</summary>
    public bool AcceptsNotFound { get; init; }

    /// <summary>Returns traffic that sends another request as the same visitor.</summary>
    public SingleRequest With(string otherLabel, DrillRequest other) =>
        new(otherLabel, other, origin, visitor, time) { AcceptsNotFound = AcceptsNotFound };

    public Task RunAsync(RequestSender sender, CancellationToken cancellationToken) => sender(label, async token =>
    {
        var reply = await visitor.SendAsync(request.CreateMessage(origin, time), token).ConfigureAwait(false);
        NeedsLogin = reply.NeedsLogin;
        return FailsAtLogin && reply.NeedsLogin ? RequestResult.NeedsLogin
            : AcceptsNotFound && reply.Status == "404" ? RequestResult.NotFound
            : reply.Status;
    });
}
