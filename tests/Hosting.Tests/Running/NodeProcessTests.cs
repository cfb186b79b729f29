using System.Diagnostics;
using RedisTopologies.Hosting.Figures;
using TestServers;

namespace Hosting.Tests.Running;

public sealed class NodeProcessTests
{
    [Fact]
    public async Task A_server_whose_temporary_directory_is_gone_ends_on_SIGTERM()
    {
        await using var application = await TestApplication.StartAsync(builder => builder.AddRedisServer("cache").WithPersistence());
        var id = ReplyFields.OfInfo(await application.RunAsync("cache-1", "INFO", "server"))["process_id"];
        using var server = Process.GetProcessById(int.Parse(id));
        Directory.Delete(application.Resource<RedisTopologyResource>("cache").TemporaryPath, recursive: true);

        await Tool.RunAsync("sh", ["-c", $"kill -TERM {id}"]);

        await Eventually.Is(() => server.HasExited);
    }
}
