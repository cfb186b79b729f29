using System.Diagnostics;
using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;

namespace Hosting.Tests.Publishing;

/// <summary>Keeps one Bicep CLI running for many evaluations, because it takes seconds to start.</summary>
internal sealed class BicepServer : IDisposable
{
    public const string Subscription = "00000000-0000-0000-0000-000000000001";
    public const string ResourceGroup = "rg-test";

    private readonly Process _process = Process.Start(new ProcessStartInfo(TargetTools.Bicep, ["jsonrpc", "--stdio"])
    {
        UseShellExecute = false,
        RedirectStandardInput = true,
        RedirectStandardOutput = true,

        // Read one character for each byte, because the protocol counts bytes.
        StandardOutputEncoding = Encoding.Latin1,
    })!;

    /// <summary>Returns the resources and outputs of a <c>.bicepparam</c> file.</summary>
    /// <exception cref="InvalidOperationException">The file is invalid, or an expression fails.</exception>
    public async Task<JsonNode> SnapshotAsync(string path)
    {
        var metadata = new JsonObject { ["subscriptionId"] = Subscription, ["resourceGroup"] = ResourceGroup, ["location"] = "westus" };
        var result = await CallAsync("bicep/getSnapshot", new() { ["path"] = path, ["metadata"] = metadata });
        return JsonNode.Parse((string)result["snapshot"]!)!;
    }

    /// <summary>Returns the ARM template that a Bicep file compiles to.</summary>
    public async Task<string> CompileAsync(string path) =>
        (string)(await CallAsync("bicep/compile", new() { ["path"] = path }))["contents"]!;

    public void Dispose()
    {
        _process.Kill();
        _process.Dispose();
    }

    private async Task<JsonNode> CallAsync(string method, JsonObject parameters)
    {
        var request = new JsonObject { ["jsonrpc"] = "2.0", ["id"] = 1, ["method"] = method, ["params"] = parameters }.ToJsonString();
        await _process.StandardInput.WriteAsync($"Content-Length: {request.Length}\r\n\r\n{request}");
        await _process.StandardInput.FlushAsync();

        var header = await _process.StandardOutput.ReadLineAsync() ?? throw new IOException("The Bicep CLI exited.");
        await _process.StandardOutput.ReadLineAsync();
        var body = new char[int.Parse(header.Split(':')[1], CultureInfo.InvariantCulture)];
        await _process.StandardOutput.ReadBlockAsync(body);
        var response = JsonNode.Parse(Encoding.Latin1.GetBytes(body))!;
        return response["error"] is { } error
            ? throw new InvalidOperationException($"{parameters["path"]}: {error["message"]}")
            : response["result"]!;
    }
}
