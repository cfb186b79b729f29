using RedisTopologies.Hosting.Publishing.Application;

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
                log.Inform(resource.Name, "The resource is excluded by ExcludeFromManifest.");
            }
            else if (resource is RedisTopologyResource topology)
            {
                topology.Publication!.Omissions.Report(log);
                ReportAnnotations(resource, isProgram: false, log);
            }
            else if (ProgramReader.IsProgram(resource))
            {
                ReportAnnotations(resource, isProgram: true, log);
                ReportAzureLimits(resource, log);
            }
            else if (resource is ParameterResource or ConnectionStringResource)
            {
                ReportAnnotations(resource, isProgram: false, log);
            }
            else if (resource is ExecutableResource)
            {
                log.LeftOut(resource.Name, "The executable", "To publish it, call PublishAsDockerFile() or replace it with a container.");
            }
            else if (!PublishingTargets.Azure.HasFlag(log.Target))
            {
                // For Azure, other resource types write their own manifest entries, so only the remaining targets omit them.
                log.LeftOut(
                    resource.Name, $"The {resource.GetType().Name}", "It isn't a container, so you must provision it separately.");
            }
        }
    }

    /// <summary>
    /// Warns about UDP endpoints and anonymous volumes. Aspire writes both to the manifest, but the manifest schema doesn't support them.
    /// </summary>
    private static void ReportAzureLimits(IResource program, PublicationLog log)
    {
        if (!PublishingTargets.Azure.HasFlag(log.Target))
        {
            return;
        }

        var endpoints = PublishedEndpoint.AllOf(program).Where(one => one.IsUdp).Select(one => $"UDP endpoint ({one.Declared.Name})");
        var mounts = program.Annotations.OfType<ContainerMountAnnotation>().Where(mount => mount.Source is null);
        foreach (var part in endpoints.Concat(mounts.Select(mount => $"anonymous volume ({mount.Target})")))
        {
            log.Warn(
                program.Name,
                $"The {part} can't be published to Azure, and azd may reject it. Add it only when ExecutionContext.IsRunMode is true.");
        }
    }

    private static void ReportAnnotations(IResource resource, bool isProgram, PublicationLog log)
    {
        var local = new SortedSet<string>(StringComparer.Ordinal);

        // Ignore the waits that Aspire adds to connection string resources, because those resources have nothing to start.
        var annotations = resource.Annotations.Where(one => (resource, one) is not (ConnectionStringResource, WaitAnnotation));
        foreach (var row in annotations.Select(AnnotationTable.Find).OfType<AnnotationRow>())
        {
            if (row.Advice is null)
            {
                local.Add(row.Method);
            }
            else if (!isProgram || !row.Targets.HasFlag(log.Target))
            {
                log.LeftOut(resource.Name, row.Method, row.Advice);
            }
        }

        if (local.Count > 0)
        {
            log.Inform(
                resource.Name,
                $"These settings apply only to local runs and are ignored (Aspire adds some automatically): {string.Join(", ", local)}.");
        }
    }
}
