using System.Collections.Concurrent;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace NodeAgent.Tests.Host;

/// <summary>Serves objects over HTTPS on the loopback address, and records patches.</summary>
internal sealed class MockKubernetes : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly X509Certificate2 _certificate;

    /// <summary>Starts the server, and writes the files of a service account for it.</summary>
    public MockKubernetes(string account)
    {
        var pem = TestCertificate.Create("127.0.0.1");
        _certificate = X509Certificate2.CreateFromPem(pem.Certificate, pem.Key);
        File.WriteAllText(Path.Combine(account, "ca.crt"), pem.Certificate);
        File.WriteAllText(Path.Combine(account, "namespace"), "shop");
        File.WriteAllText(Path.Combine(account, "token"), "the-token");
        _listener.Start();
        _ = Task.Run(AcceptAsync);
    }

    public Uri Address => new($"https://{_listener.LocalEndpoint}");

    /// <summary>Gets the body for each path. Other paths have the status 404.</summary>
    public ConcurrentDictionary<string, string> Objects { get; } = new();

    public ConcurrentQueue<string> Patches { get; } = new();

    public void Dispose()
    {
        _listener.Dispose();
        _certificate.Dispose();
    }

    private async Task AcceptAsync()
    {
        while (true)
        {
            using var client = await _listener.AcceptTcpClientAsync();
            await using var stream = new SslStream(client.GetStream());
            try
            {
                await stream.AuthenticateAsServerAsync(_certificate);
                await ReplyAsync(stream);
            }
            catch (Exception exception) when (exception is AuthenticationException or IOException)
            {
                // The client rejected the certificate.
            }
        }
    }

    private async Task ReplyAsync(SslStream stream)
    {
        using var reader = new StreamReader(stream, leaveOpen: true);
        List<string> lines = [];
        while (await reader.ReadLineAsync() is { Length: > 0 } line)
        {
            lines.Add(line);
        }

        var path = lines.FirstOrDefault()?.Split(' ')[1] ?? throw new EndOfStreamException();
        if (lines[0].StartsWith("PATCH", StringComparison.Ordinal) && lines.Contains("Content-Type: application/merge-patch+json"))
        {
            var patch = new char[int.Parse(lines.Single(line => line.StartsWith("Content-Length", StringComparison.Ordinal))[16..])];
            _ = await reader.ReadBlockAsync(patch);
            Patches.Enqueue($"{path} {new string(patch)}");
        }

        var body = Objects.GetValueOrDefault(path);
        var status = !lines.Contains("Authorization: Bearer the-token") ? 401 : body is null ? 404 : 200;
        await stream.WriteAsync(
            Encoding.UTF8.GetBytes($"HTTP/1.1 {status} -\r\nConnection: close\r\nContent-Length: {body?.Length ?? 0}\r\n\r\n{body}"));
    }
}
