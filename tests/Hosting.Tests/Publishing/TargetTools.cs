using System.Net;
using System.Net.Sockets;
using System.Reflection;
using TestServers;

namespace Hosting.Tests.Publishing;

/// <summary>The programs with which the targets read published files. None of these calls needs an engine, a cluster or Azure.</summary>
internal static class TargetTools
{
    public static string Bicep { get; } =
        typeof(TargetTools).Assembly.GetCustomAttributes<AssemblyMetadataAttribute>().Single(one => one.Key == "Bicep").Value!;

    /// <summary>The file of services with the values of .env filled in. Dollar signs are doubled again in it.</summary>
    /// <remarks>Compose 1 prints no JSON, and the YAML that later versions print loses a blank after a leading line end.</remarks>
    public static Task<string> ComposeConfigurationAsync(string folder) =>
        Tool.RunAsync(
            "sh", ["-c", "docker-compose config $(docker-compose config --help | grep -q json && echo --format=json)"], folder);

    public static async Task<string> KubectlAsync(string folder, string arguments, string input = "")
    {
        // Some builds ask the user's cluster for its version at each call. They get a port of the test's own, which refuses them.
        using var closed = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        closed.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        return await Tool.RunAsync(
            "env", ["KUBECONFIG=/dev/null", "kubectl", .. arguments.Split(' '), $"--server=http://{closed.LocalEndPoint}"], folder, input);
    }
}
