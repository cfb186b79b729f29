using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Http;
using RedisTopologies.Hosting.Planning.Encryption;

namespace RedisTopologies.Hosting.Drills.CommandLine;

/// <summary>Lets health checks and projects accept the user's own developer certificate, which a CI machine doesn't trust.</summary>
internal static class DeveloperTrust
{
    public static void Add(IDistributedApplicationBuilder builder)
    {
        AddToHealthChecks(builder);
        builder.Eventing.Subscribe<BeforeStartEvent>((start, _) =>
        {
#pragma warning disable ASPIRECERTIFICATES001 // Only this service says whether Aspire has found a trusted certificate.
            var aspire = start.Services.GetRequiredService<IDeveloperCertificateService>();
#pragma warning restore ASPIRECERTIFICATES001

            // On other systems, .NET trusts only the certificate store.
            if (OperatingSystem.IsLinux() && aspire is { TrustCertificate: true, Certificates: [] })
            {
                AddToProjects(builder);
            }

            return Task.CompletedTask;
        });
    }

    private static void AddToProjects(IDistributedApplicationBuilder builder)
    {
        var authorities = new CertificateAuthorityCollection("drill-developer-certificates");
        authorities.Certificates.AddRange(DeveloperCertificate.ListAll());
        foreach (var project in builder.Resources.OfType<ProjectResource>())
        {
            builder.CreateResourceBuilder(project).WithCertificateAuthorityCollection(builder.CreateResourceBuilder(authorities));
        }
    }

    private static void AddToHealthChecks(IDistributedApplicationBuilder builder) =>
        builder.Services.PostConfigureAll<HttpClientFactoryOptions>(options => options.HttpMessageHandlerBuilderActions.Add(client =>
        {
            if (client.PrimaryHandler is SocketsHttpHandler sockets)
            {
                sockets.SslOptions.RemoteCertificateValidationCallback ??= IsTrusted;
            }
            else if (client.PrimaryHandler is HttpClientHandler handler)
            {
#pragma warning disable MA0039 // The only addition to the default validation is a certificate from the user's own store.
                handler.ServerCertificateCustomValidationCallback ??= IsTrusted;
#pragma warning restore MA0039
            }
        }));

    private static bool IsTrusted(object sender, X509Certificate? certificate, X509Chain? chain, SslPolicyErrors errors) =>
        errors == SslPolicyErrors.None || (errors == SslPolicyErrors.RemoteCertificateChainErrors
            && DeveloperCertificate.ListAll().Any(own => own.RawDataMemory.Span.SequenceEqual(certificate?.GetRawCertData())));
}
