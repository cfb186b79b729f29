using TestServers;

namespace RaftNode.Tests.Server.Configuration;

/// <summary>Tests that the container image's configuration doesn't listen on the network without credentials.</summary>
public sealed class RequiredCredentialsTests
{
    /// <summary>
    /// The arguments that make the server appear public without exposing it. The second address is optional and isn't assigned to this
    /// machine, so the server listens only on loopback.
    /// </summary>
    private const string Public = "--bind 127.0.0.1 -192.0.2.1";

    [Theory]
    [InlineData(Public, "Pass --requirepass")]
    [InlineData($"{Public} --protected-mode no", "Pass --requirepass")]
    [InlineData($"{Public} --raft.enabled yes --raft.secret secret", "Pass --requirepass")]
    [InlineData($"{Public} --raft.enabled yes --requirepass secret", "raft.secret isn't set")]
    [InlineData($"{Public} --raft.enabled yes --protected-mode no", "raft.secret isn't set")]
    public async Task The_image_does_not_start_without_credentials(string options, string expected)
    {
        var failure = await Assert.ThrowsAsync<InvalidOperationException>(() => StartAsync(options));

        Assert.Contains(expected, failure.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData($"{Public} --requirepass secret")]
    [InlineData($"{Public} --user default on >secret ~* +@all")]
    [InlineData($"{Public} --requirepass secret --raft.enabled yes --raft.secret secret")]
    [InlineData($"{Public} --requirepass secret --raft.enabled yes --require-credentials no")]
    [InlineData($"{Public} --require-credentials no")]
    [InlineData("--bind 127.0.0.1 --raft.enabled yes")]
    public async Task The_image_starts_with_credentials_on_loopback_or_on_request(string options)
    {
        await using var server = await StartAsync(options);

        Assert.True(server.IsRunning);
    }

    private static Task<RaftNodeProcess> StartAsync(string options)
    {
        var file = Path.Combine(AppContext.BaseDirectory, "../../../../../RaftNode/container.conf");
        return RaftNodeProcess.StartAsync([file, "--http-port", "0", .. options.Split(' ')]);
    }
}
