using RedisTopologies.Hosting.Planning;
using RedisTopologies.Hosting.Planning.LocalMachine;

namespace RedisTopologies.Hosting.Control.Lifecycle;

/// <summary>Fails the startup of a topology if a node's volume has lost its files.</summary>
/// <remarks>If the node started at its previous address, its replicas would synchronize with it and lose their data.</remarks>
internal static class VolumeCheck
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(2);

    /// <summary>Checks the volumes of the previous run.</summary>
    /// <param name="plan">The plan of the topology.</param>
    /// <param name="reportWait">Shows why the check is waiting.</param>
    /// <param name="time">The clock for the retries.</param>
    /// <param name="cancellationToken">A token to cancel the check.</param>
    /// <exception cref="DistributedApplicationException">A node has lost its files, but still has its previous ports.</exception>
    /// <exception cref="IOException">A volume can't be read.</exception>
    public static async Task RunAsync(
        TopologyPlan plan, Func<string, Task> reportWait, TimeProvider time, CancellationToken cancellationToken)
    {
        if (plan is not { SavedState: { } saved, Decision.IsContainer: true, Resource.FindEmptyVolumes: { } findEmpty }
            || plan.Resource.Settings is not { UseDataVolumes: true, Image: { } image })
        {
            return;
        }

        var existing = await WaitForRuntimeAsync(ContainerVolume.ListVolumes, reportWait, time, cancellationToken).ConfigureAwait(false);
        var volumes = saved.GetMembers().Where(node => existing.Contains(plan.GetVolumeName(node), StringComparer.Ordinal))
            .ToDictionary(node => node, node => new ContainerVolume(plan.GetVolumeName(node), image), StringComparer.Ordinal);
        var empty = await findEmpty(saved, volumes).WaitAsync(cancellationToken).ConfigureAwait(false);

        // A node that was assigned new ports can start safely. The error still lists it, because a failed startup doesn't save those
        // ports, and Aspire recreates its deleted volume. Otherwise, the next run would fail on that node.
        if (empty.Any(node => plan.AssignedPorts.GetValueOrDefault(node)?.Port == saved.Ports[node].Port))
        {
            throw new DistributedApplicationException(
                $"nodes.conf is missing or empty in the volume of {string.Join(" and ", empty)}, and a node that starts without it erases "
                + "the data on its replicas. Restore the files, and restart the AppHost. If the node has a replica, you can instead "
                + $"discard what is left in the volume, so that the replica takes over: {Machine.ContainerRuntime.Command} volume rm "
                + string.Join(' ', empty.Select(plan.GetVolumeName)));
        }
    }

    /// <summary>Retries a query until it succeeds, because the container runtime may start later than the AppHost.</summary>
    public static async Task<string[]> WaitForRuntimeAsync(
        Func<string[]> query, Func<string, Task> reportWait, TimeProvider time, CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                return await Task.Run(query).WaitAsync(cancellationToken).ConfigureAwait(false);
            }
            catch (IOException failure)
            {
                await reportWait($"waiting for the container runtime: {failure.Message}").ConfigureAwait(false);
                await Task.Delay(RetryInterval, time, cancellationToken).ConfigureAwait(false);
            }
        }
    }
}
