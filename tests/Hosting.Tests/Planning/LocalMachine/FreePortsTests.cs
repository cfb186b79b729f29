using System.Net;
using System.Net.Sockets;
using RedisTopologies.Hosting.Planning.Files;
using RedisTopologies.Hosting.Planning.LocalMachine;

namespace Hosting.Tests.Planning.LocalMachine;

public sealed class FreePortsTests : IDisposable
{
    private readonly string _path = Path.Combine(Path.GetTempPath(), $"hosting-tests-{Guid.NewGuid():N}");

    [Fact]
    public void Two_apphosts_never_have_the_same_port()
    {
        using var first = new PortBlocks(_path);
        using var second = new PortBlocks(_path);
        var held = Enumerable.Range(0, PortBlocks.Count).SelectMany(number => (number % 2 == 0 ? first : second).Take()).ToArray();
        Assert.Equal(PortBlocks.Count * PortBlocks.Size, held.Distinct().Count());
        Assert.Equal((10_000, 32_699), (held.Min(), held.Max()));
        Assert.Contains(_path, Assert.Throws<DistributedApplicationException>(() => first.Take()).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Ports_are_reused_after_their_AppHost_exits()
    {
        using var second = new PortBlocks(_path);
        using (var first = new PortBlocks(_path))
        {
            for (var number = 0; number < PortBlocks.Count; number++)
            {
                first.Take();
            }

            Assert.Throws<DistributedApplicationException>(() => second.Take());
        }

        Assert.Equal(PortBlocks.Size, second.Take().Count());
    }

    [Fact]
    public void Persistent_ports_stay_reserved_while_their_AppHost_is_running()
    {
        using var other = new PortBlocks(_path);
        using (var holder = new PortBlocks(_path))
        {
            holder.Reserve(12_345);
            holder.Reserve(12_345);
            holder.Reserve(99);
            var taken = Enumerable.Range(0, PortBlocks.Count - 1).SelectMany(_ => other.Take()).ToHashSet();
            Assert.DoesNotContain(12_345, taken);
        }

        Assert.Contains(12_345, other.Take());
    }

    [Fact]
    public void Port_allocation_skips_ports_that_persistent_data_needs()
    {
        var next = FreePorts.Take(1).Single() + 1;
        FreePorts.Reserve([next]);
        Assert.NotEqual(next, FreePorts.Take(1).Single());
    }

    [Fact]
    public void Shared_AppHost_state_is_stored_in_the_first_writable_location()
    {
        Directory.CreateDirectory(_path);
        var file = Path.Combine(_path, "file");
        File.WriteAllText(file, string.Empty);
        Assert.Equal(Path.Combine(_path, "redis-topologies", "ports"), UserState.Find("ports", [null, "", "relative", file, _path]));
        Assert.StartsWith(Path.GetTempPath(), UserState.Find("ports", [file]));
    }

    [Fact]
    public void A_port_with_a_listener_is_not_free()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var port = ((IPEndPoint)listener.LocalEndpoint).Port;
        Assert.False(FreePorts.IsFree(port));
    }

    public void Dispose() => TemporaryRoot.Remove(_path);
}
