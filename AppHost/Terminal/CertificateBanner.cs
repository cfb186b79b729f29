using Microsoft.Extensions.DependencyInjection;

// Aspire has only experimental APIs for certificates.
#pragma warning disable ASPIRECERTIFICATES001

namespace AppHost.Terminal;

/// <summary>Prevents the dashboard's <c>No trusted development certificate</c> error when nothing needs the certificate.</summary>
/// <remarks>
/// Aspire shows the error if any resource has an HTTPS endpoint or a callback that configures a certificate. Every project has such a
/// callback, even if it uses only HTTP. Without a certificate, the callbacks never run, so removing them has no other effect.
/// </remarks>
internal static class CertificateBanner
{
    /// <summary>Removes the unused callbacks before the application starts, if the machine has no trusted certificate.</summary>
    public static void Suppress(IDistributedApplicationBuilder builder) => builder.Eventing.Subscribe<BeforeStartEvent>((start, _) =>
    {
        if (builder.ExecutionContext.IsRunMode && start.Services.GetRequiredService<IDeveloperCertificateService>().Certificates.IsEmpty)
        {
            // A resource with its own certificate settings might need its callbacks.
            foreach (var resource in start.Model.Resources.Where(resource => !resource.HasAnnotationOfType<HttpsCertificateAnnotation>()))
            {
                foreach (var callback in resource.Annotations.OfType<HttpsCertificateConfigurationCallbackAnnotation>().ToArray())
                {
                    resource.Annotations.Remove(callback);
                }
            }
        }

        return Task.CompletedTask;
    });
}
