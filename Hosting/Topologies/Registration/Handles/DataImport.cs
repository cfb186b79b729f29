using Microsoft.Extensions.Logging;
using RedisTopologies.Hosting.Model.Configuration;
using RedisTopologies.Hosting.Planning;
using RedisTopologies.Hosting.Planning.LocalMachine;

namespace RedisTopologies.Hosting.Topologies.Registration.Handles;

/// <summary>
/// Copies the data of an <c>AddRedis</c> resource to the first node before the topology starts for the first time. The source is never
/// modified. If the data can't be imported, the AppHost fails with an error that explains what to do.
/// </summary>
/// <param name="plan">The plan of the topology.</param>
/// <param name="source">The volume or directory of the <c>AddRedis</c> resource.</param>
/// <param name="image">The image of the <c>AddRedis</c> resource, which is used to read its volume.</param>
/// <param name="logger">The logger.</param>
internal sealed class DataImport(TopologyPlan plan, DataMount source, ContainerImage image, ILogger logger)
{
    private ImportTarget Target => new(plan, image, CreateError);

    /// <summary>
    /// Gets the advice for starting without the source data. With a <c>RunAs...</c> method, moving the call would also remove the storage
    /// from the published server.
    /// </summary>
    private string SkipAdvice => plan.Resource.DrillServers > 0
            ? $"To start the server without that data, call {source.Method} only if builder.ExecutionContext.IsPublishMode is true."
        : LocalTopologies.Contains(plan.Resource.Handle!.Resource)
            ? $"To start the topology without that data, repeat the {source.Method} call in the callback of the RunAs method."
        : $"To start the topology without that data, move the {source.Method} call into the callback that configures the topology.";

    /// <summary>Imports the data if the topology replaced an <c>AddRedis</c> resource that has any, or logs why it doesn't.</summary>
    /// <inheritdoc cref="Run" path="/exception"/>
    public static void RunIfNeeded(TopologyPlan plan, ILogger logger)
    {
        if (plan is { Decision.Error: null, Resource: { DrillServers: > 0, Handle: { IsReplaced: true, Copied.Image: { } own } handle } }
            && new ContainerImport(plan, handle, logger).TryRun(data => new DataImport(plan, data, own, logger).ListSource() is [_, ..]))
        {
            return;
        }

        switch (plan.Resource.Handle)
        {
            case { SkipsStorage: true, Copied.Data: { } skipped }:
                HostingLog.ImportSkipped(logger, plan.Name, skipped, "the topology has its own storage");
                break;
            case { IsReplaced: true, Copied: { Data: { } data, Image: { } image } }:
                new DataImport(plan, data, image, logger).Run();
                break;
            case { IsReplaced: true, Resource: var redis } when plan.SavedState is null && NodeLifetime.IsPersistent(redis):
                HostingLog.ContainerNotImported(logger, plan.Name);
                break;
        }
    }

    /// <summary>Imports the source data if it exists and the topology has no data yet.</summary>
    /// <exception cref="DistributedApplicationException">The source has data that can't be imported.</exception>
    private void Run()
    {
        try
        {
            if (plan.Decision.Error is not null || !CanReadSource())
            {
                return;
            }

            // A server that is still running may have data that it hasn't written to disk yet.
            if (plan.SavedState is null && Machine.ContainerRuntime.Error is null
                && ContainerVolume.FindRunningContainer(source.Source) is { } container)
            {
                throw CreateError(
                    $"The container {container} is still using that data. Run SAVE on it, stop the container, and try again.");
            }

            var files = ListSource();
            if (files is { Length: > 0 })
            {
                Import(files);
            }
            else if (plan.SavedState is null)
            {
                LogNothingToImport(sourceExists: files is not null);
            }
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw new DistributedApplicationException(
                $"{plan.Name} can't import data from {source}: {failure.Message.TrimEnd('.')}. Fix the error and try again. {SkipAdvice}",
                failure);
        }
    }

    private bool CanReadSource()
    {
        if (!source.IsVolume || Machine.ContainerRuntime.Error is not { } error)
        {
            return true;
        }

        // No volume can exist if no container runtime is installed. After the first start, skip the check while the runtime is unavailable.
        if (plan.SavedState is not null || !Machine.ContainerRuntime.IsInstalled)
        {
            return false;
        }

        if (plan.Resource.Settings.Runtime != RedisRuntime.Process)
        {
            throw new DistributedApplicationException(
                $"{plan.Name} can't check whether {source} exists and has data, because {error}. Start Docker or Podman, and try again. "
                + "To run without containers and without that volume, call AsTopology().WithRuntime(RedisRuntime.Process) on the "
                + "resource if builder.ExecutionContext.IsRunMode is true.");
        }

        HostingLog.VolumeNotChecked(logger, plan.Name, source.Source, error);
        return false;
    }

    private void LogNothingToImport(bool sourceExists)
    {
        if (sourceExists)
        {
            HostingLog.NothingToImport(logger, plan.Name, source);
        }
        else
        {
            HostingLog.ImportSkipped(logger, plan.Name, source, "it doesn't exist");
        }
    }

    /// <summary>Lists the name, size and modification time of each data file in the source, one file per line.</summary>
    /// <returns>The list, or null if the source doesn't exist.</returns>
    private string? ListSource()
    {
        if (source.IsVolume)
        {
            return ContainerVolume.Exists(source.Source) ? Volume(source.Source).List(ImportTarget.Patterns) : null;
        }

        return Directory.Exists(source.Source) ? ImportTarget.ListFiles(source.Source) : null;
    }

    private void Import(string files)
    {
        var record = $"{ImportTarget.RecordHeader}{files}\n";
        if (Target.HasData())
        {
            if (Target.ReadRecord() != record)
            {
                throw CreateError("That data has changed since it was imported, or the topology has started without it. "
                    + $"To replace the topology's data with it, delete {Target.DescribeTopologyFiles()}.");
            }

            return;
        }

        if ((plan.Resource.ImportAdvice ?? Target.ValidateLayout(files)) is { } advice)
        {
            throw CreateError(advice);
        }

        Target.WithStaging(staging =>
        {
            if (source.IsVolume)
            {
                Volume(source.Source).CopyTo(staging);
            }

            Target.Store(source.IsVolume ? staging : source.Source, staging);
        });
        Target.WriteRecord(record);
        HostingLog.DataImported(logger, plan.Name, source);
    }

    private ContainerVolume Volume(string name) => new(name, image);

    /// <summary>Creates the error for a data source that the resource is known to have used before it became a topology.</summary>
    private DistributedApplicationException CreateError(string reason) =>
        new($"{plan.Name} used {source} before it became a topology. {reason} {SkipAdvice}");
}
