using RedisTopologies;
using RedisTopologies.Hosting.Drills;
using RedisTopologies.Hosting.Drills.Requests;

namespace Hosting.Tests.Drills;

public sealed class ComparedRequestsTests
{
    [Theory]
    [InlineData("/products", "old new", 0)]
    [InlineData("old:/products, NEW:/products", "old NEW", 0)]
    [InlineData("old:/products, new:/orders", "old new", 1)]
    public void Compared_apps_get_the_same_requests_or_a_warning(string requests, string resources, int warningCount)
    {
        var (options, warnings) = (new DrillOptions(), new List<string>());
        new DrillArguments(Requests: requests).ApplyTo(options);

        new DrillComparison("old", "new", "the fix").ShareRequests(options, warnings.Add);

        Assert.Equal(resources, string.Join(' ', options.Requests.Select(request => request.Resource)));
        Assert.Equal(warningCount, warnings.Count);
    }
}
