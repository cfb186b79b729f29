using RedisTopologies.Hosting.Drills.CommandLine;

namespace Hosting.Tests.Drills;

public sealed class ResourceStateTests
{
    private readonly ContainerResource _api = new("api");

    [Theory]
    [InlineData("Running", null, false, "job hasn't finished")]
    [InlineData("Finished", 1, true, "job exited with code 1")]
    [InlineData("Finished", 7, false, "api hasn't started")]
    [InlineData("RuntimeUnhealthy", null, true, "job needs a container runtime")]
    [InlineData("NotStarted", null, true, "WithExplicitStart")]
    public void A_waiting_app_is_explained_by_what_it_waits_for(string state, int? exitCode, bool isFinal, string reason)
    {
        var job = new ContainerResource("job") { Annotations = { new ExplicitStartupAnnotation() } };
        _api.Annotations.Add(new WaitAnnotation(job, WaitType.WaitForCompletion, exitCode: 7));
        var states = new ResourceStates([_api, job]);
        states.Update(new(_api, "api", Snapshot("Waiting")));
        states.Update(new(job, "job", Snapshot(state, exitCode)));

        var problem = states.FindProblem(_api)!;

        Assert.Equal(isFinal, problem.IsFinal);
        Assert.Contains(reason, problem.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Every_replica_must_be_ready()
    {
        _api.Annotations.Add(new ReplicaAnnotation(2));
        var states = new ResourceStates([_api]);

        states.Update(new(_api, "api-1", Snapshot("Running")));
        Assert.True(states.FindProblem(_api) is { IsFinal: false });
        states.Update(new(_api, "api-2", Snapshot("Running")));
        Assert.Null(states.FindProblem(_api));
        states.Update(new(_api, "api-2", Snapshot("Finished", exitCode: 134)));
        Assert.True(states.FindProblem(_api) is { IsFinal: true, Instance: "api-2" });
    }

    private static CustomResourceSnapshot Snapshot(string state, int? exitCode = null) =>
        new() { ResourceType = "Container", Properties = [], State = state, ExitCode = exitCode };
}
