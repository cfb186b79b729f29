using k8s;
using k8s.Models;
using RedisTopologies.Hosting.Model.Configuration;
using static RedisTopologies.Hosting.Publishing.Kubernetes.CommonObjects;

namespace RedisTopologies.Hosting.Publishing.Kubernetes;

/// <summary>Creates the Kubernetes objects and the script that back up and restore a Raft group.</summary>
internal static class BackupObjects
{
    private const string JobResource = "restore-job.sh";

    /// <summary>The name of the published job script. The underscore keeps it from matching the script of a topology.</summary>
    private const string JobScript = $"_{JobResource}";
    private const string VolumeName = "backup";

    /// <summary>The maximum length of a CronJob name.</summary>
    private const int MaxNameLength = 52;

    /// <summary>The user's settings that change how data is restored or where it's written.</summary>
    private static readonly string[] RestoreSettings = ["databases", "raft.folder"];

    /// <summary>Adds the backup volume and the template of the restore job, if the group is backed up.</summary>
    public static void AddTo(NodeWorkload workload)
    {
        if (workload.Topology.Topology.Settings.Backup is not { } backup)
        {
            return;
        }

        var name = $"{workload.Group.Name}-restore";
        PublishedName.ValidateLength(name, MaxNameLength, "a Kubernetes CronJob");
        var pod = CreateRestorePod(workload, backup);
        if (backup.Volume is { } volume)
        {
            workload.Objects.Add(CreateClaim(volume.Name, volume.Storage, "ReadWriteMany").Initialize());
            Mount(workload.Pod, volume);
            Mount(pod, volume);
            pod.Containers[0].VolumeMounts[^1].ReadOnlyProperty = true;
        }

        // The CronJob never runs. The restore script creates jobs from it, so that they get the generated Secret names and any patches.
        workload.Objects.Add(new V1CronJob
        {
            Metadata = new() { Name = name, Labels = CreateLabels(name) },
            Spec = new()
            {
                Suspend = true,
                Schedule = "@yearly",
                JobTemplate = new() { Spec = new() { BackoffLimit = 0, Template = CreatePodTemplate(name, pod) } },
            },
        }.Initialize());
        workload.Scripts.Add(JobScript, EmbeddedFile.Read(JobResource));
        workload.Tools.Add($"{name}.sh", EmbeddedFile.Read("restore.sh")
            .Replace("@NAME@", workload.Group.Name, StringComparison.Ordinal)
            .Replace("@NODES@", $"{workload.Group.Nodes.Count}", StringComparison.Ordinal));
    }

    private static V1PodSpec CreateRestorePod(NodeWorkload workload, PublishedBackup backup)
    {
        var settings = workload.Topology.Topology.Settings;
        var options = settings.Configuration.Where(line => RestoreSettings.Contains(line.Key, StringComparer.OrdinalIgnoreCase));
        var container = new V1Container
        {
            Name = "restore",
            Image = workload.Group.Image,
            Command = ["/bin/sh", $"{NodeGroup.ScriptDirectory}/{JobScript}"],
            Args = ["list"],
            Env =
            [
                new() { Name = "SERVER", Value = settings.CommandInContainer },
                new() { Name = "LOCATION", Value = backup.Location },
                new() { Name = "SETTINGS", Value = string.Join(' ', options.Select(line => $"--{line.Key} {line.Value.Trim('"')}")) },
                .. backup.Secrets.Select(secret => workload.Secrets.CreateVariable(secret.Key, secret.Value)),
            ],
            Resources = workload.Server.Resources,
            SecurityContext = CreateRestrictedContext(),
            VolumeMounts = [new() { Name = NodeObjects.ScriptVolume, MountPath = NodeGroup.ScriptDirectory }],
        };
        var pod = CreatePod(workload.Options);
        pod.RestartPolicy = "Never";
        pod.ServiceAccountName = workload.Pod.ServiceAccountName;
        pod.Containers.Add(container);
        pod.Volumes.Add(new() { Name = NodeObjects.ScriptVolume, ConfigMap = new() { Name = NodeObjects.GetConfigMap(workload.Group) } });
        Restrict(pod, workload.Group.User);
        MountEmptyDirectory(pod, container, "tmp", TemporaryDirectory);
        MountEmptyDirectory(pod, container, NodeObjects.DataVolume, NodeConfiguration.ContainerDataDirectory);
        return pod;
    }

    private static void Mount(V1PodSpec pod, BackupVolume volume)
    {
        pod.Volumes.Add(new() { Name = VolumeName, PersistentVolumeClaim = new() { ClaimName = volume.Name } });
        pod.Containers[0].VolumeMounts.Add(new() { Name = VolumeName, MountPath = PublishedBackup.Directory });
    }
}
