using Microsoft.Extensions.Logging;
using RedisTopologies.Hosting.Planning;
using RedisTopologies.Hosting.Planning.LocalMachine;

namespace RedisTopologies.Hosting.Topologies.Registration.Handles;

/// <summary>Copies the data of an <see cref="OriginalContainer"/> to the server that replaces it, before its first start.</summary>
/// <remarks>Later changes to the container's files aren't an error, because a running server keeps saving them.</remarks>
internal sealed class ContainerImport(TopologyPlan plan, RedisHandle handle, ILogger logger)
{
    private const string StartedRecord = $"{ImportTarget.RecordHeader}container, incomplete\n";
    private const string CompletedRecord = $"{ImportTarget.RecordHeader}container\n";

    private readonly OriginalContainer? _original = OriginalContainer.Find(plan.Resource);

    private ImportTarget Target => new(plan, handle.Copied.Image!, CreateError);

    /// <summary>Imports the container's data if necessary. Returns false if <see cref="DataImport"/> is responsible instead.</summary>
    /// <param name="hasFiles">Determines whether a volume or directory contains data files.</param>
    /// <exception cref="DistributedApplicationException">The container has data that can't be imported.</exception>
    public bool TryRun(Func<DataMount, bool> hasFiles)
    {
        if (handle.Copied.Port is { } port && _original?.Publishes(port) == true && plan.Resource.Settings.FirstPort is null)
        {
            HostingLog.PortLeftToContainer(logger, plan.Name, port, _original.Name);
        }

        try
        {
            return !handle.SkipsStorage && TryImport(hasFiles);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw CreateError($"{failure.Message.TrimEnd('.')}. Fix the error and try again.");
        }
    }

    private bool TryImport(Func<DataMount, bool> hasFiles)
    {
        var record = Target.ReadRecord();
        if (_original is null)
        {
            // Without a volume or a container, there is no data to warn about.
            var isKnownAbsent = plan.IsPersistent && Machine.ContainerRuntime is { Error: null } or { IsInstalled: false };
            return (record == CompletedRecord && plan.SavedState is not null) || (handle.Copied.Data is null && isKnownAbsent);
        }

        if (Target.HasData())
        {
            if (record == StartedRecord && plan.SavedState is null)
            {
                throw CreateError($"An earlier import was interrupted. Delete {Target.DescribeTopologyFiles()}, and try again.");
            }

            HostingLog.ContainerNotUsed(logger, plan.Name, _original.Name, plan.DataNodes[0].Name, Target.DescribeTopologyFiles());
            return record is null or CompletedRecord;
        }

        // If the AppHost now names other storage that has data, AddRedis would use that too.
        if (handle.Copied.Data is { } data && !_original.Mounts(data) && hasFiles(data))
        {
            return false;
        }

        Target.WithStaging(staging => Import(_original, staging));
        Target.WriteRecord(CompletedRecord);
        return true;
    }

    private void Import(OriginalContainer original, string staging)
    {
        original.CopyTo(staging);
        var files = ImportTarget.ListFiles(staging);
        if (files.Length == 0)
        {
            HostingLog.NothingToImport(logger, plan.Name, $"the stopped container {original.Name}");
            return;
        }

        if (Target.ValidateLayout(files) is { } advice)
        {
            throw CreateError(advice);
        }

        Target.WriteRecord(StartedRecord);
        Target.Store(staging, staging, original.Image);
        HostingLog.ContainerImported(logger, plan.Name, original.Name, plan.DataNodes[0].Name);
    }

    private DistributedApplicationException CreateError(string reason) => new(
        $"{plan.Name} can't import the data of its persistent container {_original?.Name}, which is unchanged. {reason} To start "
        + "without that data, call AsTopology().WithDataVolume() if builder.ExecutionContext.IsRunMode is true.");
}
