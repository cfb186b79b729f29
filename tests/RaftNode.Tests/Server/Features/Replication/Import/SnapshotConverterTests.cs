using RaftNode.Server.Configuration;
using RaftNode.Server.Features.Replication.Import;
using RaftNode.Tests.Server.Features.Acl;
using TestServers;

namespace RaftNode.Tests.Server.Features.Replication.Import;

public sealed class SnapshotConverterTests
{
    [Theory]
    [InlineData("'append', 'k', text")]
    [InlineData("'rpush', 'k', text")]
    [InlineData("'hset', 'k', i, text")]
    [InlineData("'zadd', 'k', i / 3, text")]
    [InlineData("'xadd', 'k', '*', 'field', text")]
    public async Task A_large_key_is_split_into_small_batches_that_rebuild_the_same_value(string call)
    {
        await using var redis = await RedisProcess.StartAsync();
        using var client = new TestConnection(redis.Endpoint.Port);
        client.Do($"EVAL \"for i = 1, 40 do local text = i .. string.rep('x', 30000); redis.call({call}) end\" 0", "SAVE");
        var digest = client.Text("DEBUG DIGEST");
        await using var snapshot = File.OpenRead(Path.Combine(client.Execute("CONFIG GET dir").AsArray()[1].AsString(), "dump.rdb"));
        await using var batches = new MemoryStream();

        new SnapshotConverter(new BinaryWriter(batches), new ServerConfiguration(), CancellationToken.None).Convert(snapshot);

        await using var loader = await TextClient.ConnectAsync(redis.Endpoint);
        await loader.SendAsync("CLIENT REPLY OFF\r\nDEL k\r\n");
        using var reader = new BinaryReader(batches);
        for (batches.Position = 0; batches.Position < batches.Length;)
        {
            var batch = reader.ReadBytes(reader.ReadInt32());
            Assert.InRange(batch.Length, 1, ImportWindow.MaxBytes);
            await loader.SendAsync(System.Text.Encoding.Latin1.GetString(batch));
        }

        Assert.Equal("+OK", await loader.ExecuteAsync("CLIENT REPLY ON"));
        Assert.Equal(digest, client.Text("DEBUG DIGEST"));
    }
}
