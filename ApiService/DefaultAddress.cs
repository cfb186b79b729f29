namespace ApiService;

/// <summary>Provides the default URL that the service listens on when none is configured.</summary>
internal static class DefaultAddress
{
    private const string Url = "http://localhost:5180";

    /// <summary>
    /// The configuration keys that set the listening address in ASP.NET Core. The default URL applies only if none of them is set.
    /// </summary>
    private static readonly string[] AddressSettings = ["urls", "http_ports", "https_ports", "Kestrel:Endpoints"];

    public static void AddDefaultAddress(this WebApplicationBuilder builder)
    {
        if (!AddressSettings.Any(setting => builder.Configuration.GetSection(setting).Exists()))
        {
            builder.WebHost.UseUrls(Url);
        }
    }
}
