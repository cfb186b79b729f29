namespace ApiService;

/// <summary>The address at which the service listens when no setting names one.</summary>
internal static class DefaultAddress
{
    private const string Url = "http://localhost:5180";

    /// <summary>The settings that give ASP.NET Core an address. A default must not override any of them.</summary>
    private static readonly string[] AddressSettings = ["urls", "http_ports", "https_ports", "Kestrel:Endpoints"];

    public static void AddDefaultAddress(this WebApplicationBuilder builder)
    {
        if (!AddressSettings.Any(setting => builder.Configuration.GetSection(setting).Exists()))
        {
            builder.WebHost.UseUrls(Url);
        }
    }
}
