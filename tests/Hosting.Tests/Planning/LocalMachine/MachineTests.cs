using Microsoft.Extensions.Configuration;
using RedisTopologies.Hosting.Planning.LocalMachine;

namespace Hosting.Tests.Planning.LocalMachine;

public sealed class MachineTests
{
    [Theory]
    [InlineData(null, "ASPIRE_CONTAINER_RUNTIME=")]
    [InlineData("podman", "DOTNET_ASPIRE_CONTAINER_RUNTIME=podman")]
    [InlineData("podman", "DOTNET_ASPIRE_CONTAINER_RUNTIME=docker ASPIRE_CONTAINER_RUNTIME=podman")]
    [InlineData("podman", "ASPIRE_CONTAINER_RUNTIME=docker DcpPublisher:ContainerRuntime=podman")]
    public void The_container_runtime_is_selected_as_Aspire_selects_it(string? expected, string settings) =>
        Assert.Equal(expected, Machine.ReadSelectedRuntime(new ConfigurationBuilder().AddCommandLine(settings.Split(' ')).Build()));

    [Fact]
    public void A_process_is_not_the_child_of_a_newer_process_that_reuses_its_parents_ID() => Assert.Equal(
        [["8", "4"], ["16", "8"]], ProcessTree.LinkToParents([(Id: 8, Parent: 4, Created: 100), (12, 8, 99), (16, 8, 101)]));
}
