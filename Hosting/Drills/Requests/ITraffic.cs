using RedisTopologies.Hosting.Drills.Timeline;

namespace RedisTopologies.Hosting.Drills.Requests;

/// <summary>Sends one request with a timeout, and records or measures it. A failure is returned as a status, and never thrown.</summary>
/// <param name="label">One of the <see cref="ITraffic.Labels"/>.</param>
/// <param name="send">Sends the request and returns its status.</param>
internal delegate Task<RequestResult> RequestSender(string label, Func<CancellationToken, Task<string>> send);

/// <summary>Represents something that a drill does to an app every second: a request, a journey, a callback, or a health check.</summary>
internal interface ITraffic
{
    /// <summary>Gets the names of the requests that recur. They're unique within an app.</summary>
    IReadOnlyList<string> Labels { get; }

    /// <summary>Makes one pass, with one call to the sender for each label, in order. Passes can overlap.</summary>
    Task RunAsync(RequestSender sender, CancellationToken cancellationToken);
}

/// <summary>Represents traffic that consists of one call, which returns a status.</summary>
internal sealed class CallTraffic(string label, Func<CancellationToken, Task<string>> call) : ITraffic
{
    public IReadOnlyList<string> Labels { get; } = [label];

    public Task RunAsync(RequestSender sender, CancellationToken cancellationToken) => sender(label, call);
}
