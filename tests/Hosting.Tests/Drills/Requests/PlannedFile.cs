using System.Net.Sockets;
using RedisTopologies;
using RedisTopologies.Hosting.Drills.Requests;
using RedisTopologies.Hosting.Drills.Timeline;
using TestServers;

namespace Hosting.Tests.Drills.Requests;

/// <summary>Plans an <c>.http</c> file for the resources <c>api</c> and <c>identity</c>, and runs its passes on a manual clock.</summary>
internal sealed class PlannedFile : TimeProvider, IDisposable
{
    public TemporaryDirectory Directory { get; } = new();

    public List<string> Warnings { get; } = [];

    public (int Api, int Identity) Ports { get; set; } = (5001, 5002);

    public int Seconds { get; set; }

    public List<(string Resource, ITraffic Traffic)> Traffic { get; private set; } = [];

    public IEnumerable<string> Outline => Traffic.Select(one => $"{one.Resource}: {string.Join(", ", one.Traffic.Labels)}");

    public override long GetTimestamp() => Seconds * TimestampFrequency;

    public override DateTimeOffset GetUtcNow() => new(2030, 1, 2, 3, 4, 5, TimeSpan.Zero);

    public void Write(string name, string text, System.Text.Encoding? encoding = null)
    {
        var file = new FileInfo(Path.Combine(Directory.Path, name));
        file.Directory!.Create();
        File.WriteAllText(file.FullName, text, encoding ?? new System.Text.UTF8Encoding());
    }

    public DrillRequest[] Plan(string text, DrillOptions? options = null, System.Text.Encoding? encoding = null)
    {
        Write("app/Api.http", text, encoding);
        IResource[] resources = [CreateResource("api", Ports.Api), CreateResource("identity", Ports.Identity)];
        var plan = new RequestPlan(resources, resources, Directory.Path)
            .Resolve((options ?? new()).AddHttpFile("api", "app/Api.http"), this, Warnings.Add);
        Traffic = [.. plan.SelectMany(group => group, (group, traffic) => (group.Key.Name, traffic))];
        return [.. Traffic.Select(one => one.Traffic).OfType<SingleRequest>().Select(one => one.Request)];
    }

    /// <summary>Makes one pass and returns its statuses. The callback runs before each request.</summary>
    public async Task<List<string>> RunAsync(Func<string, Task>? before = null)
    {
        List<string> statuses = [];
        async Task<RequestResult> SendAsync(string label, Func<CancellationToken, Task<string>> send)
        {
            await (before?.Invoke(label) ?? Task.CompletedTask);
            statuses.Add(await send(CancellationToken.None));
            return new(Seconds, 0, statuses[^1]);
        }

        Seconds++;
        foreach (var (_, traffic) in Traffic)
        {
            await traffic.RunAsync(SendAsync, CancellationToken.None);
        }

        return statuses;
    }

    public void Dispose() => Directory.Dispose();

    private static ContainerResource CreateResource(string name, int port)
    {
        var endpoint = new EndpointAnnotation(ProtocolType.Tcp, uriScheme: "http", name: "http");
        endpoint.AllocatedEndpoint = new(endpoint, "127.0.0.1", port);
        return new(name) { Annotations = { endpoint } };
    }
}
