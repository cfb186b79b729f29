using TestServers;

namespace RaftNode.Tests.Server.Features.Tls;

public sealed class TlsFileFormatServerTests
{
    /// <summary>
    /// Tests PFX files and CA directories with both TLS implementations. Setting <paramref name="portable"/> to 1 selects the .NET
    /// implementation.
    /// </summary>
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task A_server_uses_and_renews_a_pfx_file_next_to_broken_ca_entries_and_honors_trust_settings(int portable)
    {
        using Certificates own = new(), serversOnly = new();
        var folder = Path.GetDirectoryName(own.ServerFile)!;
        var (client, untrusted) = (own.Issue("client", "client"), serversOnly.Issue("stranger", "stranger"));
        await ExportAsync("server");
        await Tool.RunAsync(
            "sh",
            [
                "-c",
                "mkdir ca && openssl x509 -in authority.pem -addtrust clientAuth -out ca/00000000.0 && ln -s gone ca/00000001.0 && "
                + $"touch ca/00000002.0 && openssl x509 -in {serversOnly.AuthorityFile} -addreject clientAuth -out ca/00000003.0",
            ],
            folder);
        var port = FreePorts.Next();
        await using var server = await RaftNodeProcess.StartAsync(
            new Dictionary<string, string> { [Platform.PortableVariable] = $"{portable}" },
            [
                "--tls-port", $"{port}", "--tls-cert-file", $"{folder}/server.pfx", "--tls-key-file", $"{folder}/server.pfx",
                "--tls-key-file-pass", "secret", "--tls-ca-cert-dir", $"{folder}/ca", "--logfile", "log",
            ]);

        Assert.Equal("CN=server", await TlsClient.ProbeAsync(port, client));
        Assert.Null(await TlsClient.ProbeAsync(port, untrusted));
        await Eventually.Is(() => File.ReadAllText(Path.Combine(server.DataDirectory, "log")).Contains("it links to gone"));

        own.Issue("renewed", "localhost");
        await ExportAsync("renewed");
        await Eventually.Is(async () => await TlsClient.ProbeAsync(port, client) == "CN=renewed");

        Task ExportAsync(string name) => Tool.RunAsync(
            "openssl", $"pkcs12 -export -in {name}.pem -inkey {name}.key -passout pass:secret -out server.pfx".Split(' '), folder);
    }
}
