using System.Diagnostics;
using RedisTopologies.Hosting.Control.Statistics;
using TestServers;

namespace Hosting.Tests.Control;

public sealed class NodeProcessTests
{
    [Fact]
    public async Task A_server_exits_on_SIGTERM_after_its_temporary_directory_is_deleted()
    {
        await using var application = await TestApplication.StartAsync(builder => builder.AddRedisServer("cache").WithPersistence());
        var id = ReplyFields.ParseInfo(await application.RunAsync("cache-1", "INFO", "server"))["process_id"];
        using var server = Process.GetProcessById(int.Parse(id));
        Directory.Delete(application.Resource<RedisTopologyResource>("cache").TemporaryPath, recursive: true);

        await Tool.RunAsync("sh", ["-c", $"kill -TERM {id}"]);

        await Eventually.Is(() => server.HasExited);
    }
}
