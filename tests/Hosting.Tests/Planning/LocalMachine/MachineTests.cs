using System.Runtime.Versioning;
using Microsoft.Extensions.Configuration;
using RedisTopologies.Hosting.Planning.LocalMachine;
using TestServers;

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

    [Theory]
    [InlineData("exec tail -f /dev/null", true)]
    [InlineData("exit 1", false)]
    [UnsupportedOSPlatform("windows")]
    [Trait("Duration", "Long")]
    public void An_image_is_unavailable_only_if_the_lookup_says_so(string lookup, bool isAvailable)
    {
        using var directory = new TemporaryDirectory();
        var engine = Path.Combine(directory.Path, "docker");
        File.WriteAllText(engine, $"#!/bin/sh\n[ \"$1\" = manifest ] || exit 1\n{lookup}\n");
        File.SetUnixFileMode(engine, UnixFileMode.UserRead | UnixFileMode.UserExecute);

        var error = Machine.GetImageError(new(engine, Error: null), $"registry.example/{Guid.NewGuid():N}:1");

        Assert.Equal(isAvailable, error is null);
    }

    [Fact]
    public void A_process_is_not_the_child_of_a_newer_process_that_reuses_its_parents_ID() => Assert.Equal(
        [["8", "4"], ["16", "8"]], ProcessTree.LinkToParents([(Id: 8, Parent: 4, Created: 100), (12, 8, 99), (16, 8, 101)]));
}
