using RedisTopologies.Hosting.Control.Lifecycle;

namespace Hosting.Tests.Control;

public sealed class VolumeCheckTests
{
    [Fact]
    public async Task The_check_waits_until_the_container_runtime_responds()
    {
        List<string> reasons = [];

        var volumes = await VolumeCheck.WaitForRuntimeAsync(
            () => reasons.Count == 0 ? throw new IOException("not running") : ["cache-1"],
            reason =>
            {
                reasons.Add(reason);
                return Task.CompletedTask;
            },
            TimeProvider.System,
            CancellationToken.None);

        Assert.Equal(["cache-1"], volumes);
        Assert.Equal(["waiting for the container runtime: not running"], reasons);
    }
}
