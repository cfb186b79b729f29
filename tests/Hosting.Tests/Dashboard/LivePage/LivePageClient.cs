using System.Text.Json;
using RedisTopologies.Hosting.Dashboard.LivePage;

namespace Hosting.Tests.Dashboard.LivePage;

/// <summary>Calls the live page's API as the page does, using the link that the dashboard shows.</summary>
internal sealed class LivePageClient : IDisposable
{
    private readonly CancellationToken _deadline;

    private LivePageClient(Uri link, CancellationToken deadline)
    {
        (Link, _deadline) = (link, deadline);
        Http = new HttpClient(new SocketsHttpHandler { UseProxy = false, MaxResponseDrainSize = 0 }) { BaseAddress = link };
        Http.DefaultRequestHeaders.Authorization = new("Bearer", Token);
    }

    public Uri Link { get; }

    public string Token => Link.Fragment.Split('=')[1];

    public HttpClient Http { get; }

    public static async Task<LivePageClient> CreateAsync(TestApplication application, string topology = "cache") => new(
        new Uri(FindLink(await application.WaitForAsync(topology, snapshot => FindLink(snapshot) is not null))!), application.Deadline);

    public static string? FindLink(CustomResourceSnapshot snapshot) =>
        snapshot.Urls.SingleOrDefault(url => url.DisplayProperties.DisplayName == LivePageService.LinkText)?.Url;

    public Task<HttpResponseMessage> GetAsync(string path) =>
        Http.GetAsync(new Uri(path, UriKind.Relative), HttpCompletionOption.ResponseHeadersRead, _deadline);

    public Task<HttpResponseMessage> PostAsync(string path, object body) => Http.PostAsJsonAsync(path, body, ApiResponse.Json, _deadline);

    /// <summary>Runs a command, and fails the test if the command fails.</summary>
    public async Task<JsonElement> RunAsync(string resource, string command, object? arguments = null)
    {
        using var response = await PostAsync($"/api/resources/{resource}/commands/{command}", arguments ?? new { });
        var result = await response.Content.ReadAsStringAsync(_deadline);
        Assert.Contains("\"success\":true", result);
        return JsonElement.Parse(result);
    }

    public async Task<JsonElement[]> ListCommandsAsync(string resource) =>
        (await Http.GetFromJsonAsync<JsonElement[]>($"/api/resources/{resource}/commands", _deadline))!;

    public async Task<TopologyView> WaitForTopologyAsync(Func<TopologyView, bool> condition, string name = "cache") =>
        (await WaitForAsync<TopologyView[]>("topologies", all => condition(all.Single(one => one.Name == name))))
        .Single(one => one.Name == name);

    /// <summary>Connects to the state stream, and disconnects when a property of the state satisfies a condition.</summary>
    public async Task<T> WaitForAsync<T>(string property, Func<T, bool> condition)
    {
        using var response = await GetAsync("/api/state");
        using var reader = new StreamReader(await response.EnsureSuccessStatusCode().Content.ReadAsStreamAsync(_deadline));
        var options = new JsonSerializerOptions(ApiResponse.Json) { RespectRequiredConstructorParameters = false };
        var last = "nothing";
        try
        {
            while (await reader.ReadLineAsync(_deadline) is { } line)
            {
                Assert.DoesNotContain(TestApplication.Password, line);
                if (line.Length > 0 && JsonElement.Parse(line).TryGetProperty(property, out var json))
                {
                    last = line;
                    if (json.Deserialize<T>(options) is { } value && condition(value))
                    {
                        return value;
                    }
                }
            }
        }
        catch (OperationCanceledException)
        {
            // Report the last state below.
        }

        throw new InvalidOperationException($"The state never satisfied the condition. It was last: {last}");
    }

    public void Dispose() => Http.Dispose();
}
