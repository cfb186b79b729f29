namespace Operations.Deployments.Published;

/// <summary>The bind mounts and the environment variables that stand in for a container image.</summary>
internal sealed record Image(string[] Mounts, string[] Variables)
{
    /// <summary>The directory at which a node expects the volume with the .NET runtime.</summary>
    public const string RuntimeTarget = "/node-runtime";

    private const string RuntimeSource = $"{Deployment.Work}/runtime";

    public static Image For(World world, Product product) => new(
        [
            "/usr:/usr", "/etc:/etc", "/dev:/dev", $"{Deployment.Work}/shims:/shims", $"{RuntimeSource}:{RuntimeTarget}",
            $"{Path.GetDirectoryName(world.ServerDirectory)}:/server", $"{Path.GetDirectoryName(Processes.Dotnet)}:/dotnet",
            .. world.IsRaft ? [$"{product.Checkout}/RaftNode/bin/Release/net11.0:/app"] : Array.Empty<string>(),
        ],
        ["PATH=/shims:/server/bin:/usr/bin", "DOTNET_ROOT=/dotnet"]);

    /// <summary>Stands in for the service that copies the .NET runtime to a volume. The containers suite tests that service.</summary>
    public static Task CreateRuntimeAsync() => Processes.RunAsync(
        "sh", "-ec", """mkdir "$0" && printf '#!/bin/sh\nexec /dotnet/dotnet "$@"\n' >"$0/run" && chmod 755 "$0/run" """, RuntimeSource);
}
