using RedisTopologies.Hosting.Drills.Apps;

namespace Hosting.Tests.Drills;

public sealed class DrilledAppTests
{
    [Fact]
    public void An_app_that_restarts_within_a_second_is_told_apart_from_its_stopped_instance()
    {
        var resource = new ExecutableResource("api", "api", ".");
        var app = new DrilledApp(resource, usesRedis: true);
        void Report(string state, int milliseconds) => app.OnChanged(new(resource, "api-1", new()
        {
            ResourceType = "Executable",
            Properties = [],
            State = state,
            CreationTimeStamp = DateTime.UnixEpoch,
            StartTimeStamp = DateTime.UnixEpoch.AddMilliseconds(milliseconds),
        }));

        Report(KnownResourceStates.Finished, 100);
        app.OnStopped();
        Assert.False(app.HasExited);

        Report(KnownResourceStates.Running, 800);
        Assert.True(app.IsRunning);
    }
}
