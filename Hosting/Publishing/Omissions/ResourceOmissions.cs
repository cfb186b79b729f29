using RedisTopologies.Hosting.Publishing.Application;
using RedisTopologies.Hosting.Publishing.Workloads;

namespace RedisTopologies.Hosting.Publishing.Omissions;

/// <summary>Reports the resources and annotations that aren't published to a target.</summary>
internal static class ResourceOmissions
{
    public static void Report(DistributedApplicationModel model, PublicationLog log) => Report(model.Resources, log);

    public static void Report(IEnumerable<IResource> resources, PublicationLog log)
    {
        foreach (var resource in resources)
        {
            if (resource is RedisTopologyResource && resource.IsExcludedFromPublish()
                && log.Target is PublishingTargets.Compose or PublishingTargets.Kubernetes)
            {
                log.Warn(
                    resource.Name,
                    "ExcludeFromManifest excludes the nodes. If they are already deployed, remove that call to keep using their data.");
            }
            else if (resource.IsExcludedFromPublish())
            {
                log.Info(resource.Name, "The resource is excluded by ExcludeFromManifest.");
            }
            else if (resource is RedisTopologyResource topology)
            {
                topology.Publication!.Omissions.Report(log);
                ReportAnnotations(resource, isService: false, log);
            }
            else if (ServiceReader.IsService(resource))
            {
                ReportAnnotations(resource, isService: true, log);
                ReportAzureLimits(resource, log);
            }
            else if (resource is ParameterResource or ConnectionStringResource)
            {
                ReportAnnotations(resource, isService: false, log);
            }
            else if (resource is ExecutableResource)
            {
                log.WarnIgnored(
                    resource.Name, "The executable", "To publish it, call PublishAsDockerFile() or replace it with a container.");
            }
            else if (!PublishingTargets.Azure.HasFlag(log.Target))
            {
                // For Azure, other resource types write their own manifest entries, so only the remaining targets omit them.
                log.WarnIgnored(
                    resource.Name, $"The {resource.GetType().Name}", "It isn't a container, so you must provision it separately.");
            }
        }
    }

    /// <summary>
    /// Warns about UDP endpoints and anonymous volumes. Aspire writes both to the manifest, but the manifest schema doesn't support them.
    /// </summary>
    private static void ReportAzureLimits(IResource service, PublicationLog log)
    {
        if (!PublishingTargets.Azure.HasFlag(log.Target))
        {
            return;
        }

        var endpoints = PublishedEndpoint.GetAll(service).Where(one => one.IsUdp).Select(one => $"UDP endpoint ({one.Declared.Name})");
        var mounts = service.Annotations.OfType<ContainerMountAnnotation>().Where(mount => mount.Source is null);
        foreach (var part in endpoints.Concat(mounts.Select(mount => $"anonymous volume ({mount.Target})")))
        {
            log.Warn(
                service.Name,
                $"The {part} can't be published to Azure, and azd may reject it. Add it only when ExecutionContext.IsRunMode is true.");
        }
    }

    private static void ReportAnnotations(IResource resource, bool isService, PublicationLog log)
    {
        var isWorkload = isService || resource is RedisTopologyResource { Publication.HasOwnServers: true };
        if (resource.Annotations.OfType<WorkloadAnnotation>().Any(annotation => !annotation.HasOnlyRuntimeImage)
            && !(isWorkload && log.Target is PublishingTargets.Compose or PublishingTargets.Kubernetes))
        {
            log.WarnIgnored(
                resource.Name,
                "WithWorkloadOptions",
                "Except for RuntimeImage, the options apply only to containers on Kubernetes and Docker Compose.");
        }

        var local = new SortedSet<string>(StringComparer.Ordinal);

        // Ignore the waits that Aspire adds to connection string resources, because those resources have nothing to start.
        var annotations = resource.Annotations.Where(one => (resource, one) is not (ConnectionStringResource, WaitAnnotation));
        foreach (var entry in annotations.Select(AnnotationTable.Find).OfType<AnnotationSupport>())
        {
            if (entry.Advice is null)
            {
                local.Add(entry.Method);
            }
            else if (!isService || !entry.Targets.HasFlag(log.Target))
            {
                log.WarnIgnored(resource.Name, entry.Method, entry.Advice);
            }
        }

        if (local.Count > 0)
        {
            log.Info(
                resource.Name,
                $"These settings apply only to local runs and are ignored (Aspire adds some automatically): {string.Join(", ", local)}.");
        }
    }
}
