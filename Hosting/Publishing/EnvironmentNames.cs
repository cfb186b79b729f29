using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace RedisTopologies.Hosting.Publishing;

/// <summary>Provides the names that separate a host environment, such as Staging, from production.</summary>
internal sealed class EnvironmentNames(IServiceProvider services)
{
    private readonly IHostEnvironment _host = services.GetRequiredService<IHostEnvironment>();

    /// <summary>Gets a value indicating whether the files are for production.</summary>
    /// <remarks>
    /// With <c>dotnet run -- --publisher</c>, Development comes from the launch profile and doesn't describe the deployment.
    /// </remarks>
    public bool IsProduction => _host.IsProduction()
        || (_host.IsDevelopment() && services.GetRequiredService<IConfiguration>()[PublishingSteps.PublisherSetting] is not null);

    /// <summary>Gets the environment's name as a DNS label.</summary>
    public string Environment => IsProduction ? "production" : PublishedName.Normalize(_host.EnvironmentName);

    /// <summary>Gets the name of the application in this environment, which is also the default Compose project name.</summary>
    public string Application => PublishedName.Normalize(AddSuffix(_host.ApplicationName));

    /// <summary>Appends the environment's name, except in production.</summary>
    public string AddSuffix(string name) => IsProduction ? name : $"{name}-{Environment}";
}
