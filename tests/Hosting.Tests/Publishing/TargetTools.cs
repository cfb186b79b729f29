using System.Net;
using System.Net.Sockets;
using System.Reflection;
using TestServers;

namespace Hosting.Tests.Publishing;

/// <summary>
/// Runs the tools that each deployment target uses to read published files. None of the calls needs a container engine, a Kubernetes
/// cluster or Azure.
/// </summary>
internal static class TargetTools
{
    public static string Bicep { get; } =
        typeof(TargetTools).Assembly.GetCustomAttributes<AssemblyMetadataAttribute>().Single(one => one.Key == "Bicep").Value!;

    /// <summary>
    /// Returns the Compose configuration with the values from <c>.env</c> substituted. Dollar signs are escaped as <c>$$</c> in the output.
    /// </summary>
    /// <remarks>
    /// JSON output is used where available because the YAML output of newer versions drops a space after a leading line break. Compose 1
    /// doesn't support JSON.
    /// </remarks>
    public static Task<string> ComposeConfigurationAsync(string folder) =>
        Tool.RunAsync(
            "sh",
            ["-c", "CACHE_NODE_SECRET=secret docker-compose config $(docker-compose config --help | grep -q json && echo --format=json)"],
            folder);

    public static async Task<string> KubectlAsync(string folder, string arguments, string input = "")
    {
        // Some kubectl builds query the user's cluster for its version on every call. Point them at a local port that refuses connections.
        using var closed = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        closed.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        return await Tool.RunAsync(
            "env", ["KUBECONFIG=/dev/null", "kubectl", .. arguments.Split(' '), $"--server=http://{closed.LocalEndPoint}"], folder, input);
    }
}
