using System.Security.Cryptography;
using System.Text;

namespace Operations.Deployments;

/// <summary>A version of the product, in the form of the suite's AppHost built against it.</summary>
/// <param name="Checkout">The directory of the product's source code.</param>
/// <param name="Output">The directory that holds the AppHost and the files that it published.</param>
internal sealed record Product(string Checkout, string Output)
{
    public static string Repository { get; } = Path.GetFullPath($"{AppContext.BaseDirectory}../../../../../..");

    public string AppHostDirectory => $"{Output}/bin/OperationsAppHost/release";

    public string AppHost => $"{AppHostDirectory}/OperationsAppHost.dll";

    /// <summary>Builds the AppHost, unless it has been built for this build of the product.</summary>
    public static async Task<Product> BuildAsync(string checkout)
    {
        var project = $"{Repository}/tests/suites/operations/AppHost";
        var inputs = Directory.GetFiles($"{checkout}/Hosting/bin/Release/net11.0", "*.dll", SearchOption.AllDirectories)
            .Concat(Directory.GetFiles(project));
        var version = Hash([checkout, .. inputs.Order().Select(file => $"{File.GetLastWriteTimeUtc(file).Ticks}")]);
        var product = new Product(checkout, $"{Repository}/artifacts/operations/products/{version}");
        if (!File.Exists(product.AppHost))
        {
            Console.WriteLine($"Building an AppHost for {checkout}");
            await Processes.RunAsync(
                Processes.Dotnet, "build", project, "--configuration=Release", $"--artifacts-path={product.Output}", "--verbosity=quiet",
                "--disable-build-servers", $"-property:Checkout={checkout}", "-property:RunAnalyzers=false");
        }

        return product;
    }

    /// <summary>Publishes a topology for Docker Compose, unless it has been published, and returns the directory of the files.</summary>
    public async Task<string> PublishAsync(string[] arguments)
    {
        var directory = $"{Output}/published/{Hash(arguments)}";
        if (!Directory.Exists(directory))
        {
            // Make the files visible atomically, because other workers may publish the same topology.
            var draft = $"{directory}-{Guid.NewGuid():N}";
            await Processes.RunAsync([Processes.Dotnet, AppHost, .. arguments, "--publisher=compose", $"--output-path={draft}"]);
            await Processes.TryRunAsync("mv", "--no-target-directory", draft, directory);
        }

        return $"{directory}/compose";
    }

    private static string Hash(string[] values) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\n', values))))[..12];
}
