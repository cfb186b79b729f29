using RedisTopologies.Hosting;

namespace Hosting.Tests;

public sealed class OperationLeaseTests
{
    [Theory]
    [InlineData("Drill", "Fault", true)]
    [InlineData("Resize", "Drill", true)]
    [InlineData("Migration", "Migration", true)]
    [InlineData("Resize", "Fault", false)]
    [InlineData("Experiment", "Experiment", false)]
    public void An_operation_excludes_conflicting_ones_until_it_ends(string running, string next, bool conflicts)
    {
        var leases = new OperationLeases();
        void Run(string resource) => leases.Acquire(Enum.Parse<Operation>(next), resource).Dispose();

        using (leases.Acquire(Enum.Parse<Operation>(running), "cache", "api"))
        {
            Run("other");
            Assert.Equal(conflicts, Record.Exception(() => Run("api")) is DistributedApplicationException);
        }

        Run("api");
        Assert.Null(leases.Find("api"));
    }
}
