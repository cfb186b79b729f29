using k8s.Models;

namespace Hosting.Tests.Publishing.Kubernetes;

/// <summary>Tests how the backup of a Raft group is published. The restore script is tested in <c>tests/suites/kubernetes</c>.</summary>
public sealed class BackupPublishingTests
{
    [Fact]
    public async Task The_nodes_and_the_restore_job_share_the_backup_volume()
    {
        var published = await PublishedManifests.CreateAsync(builder =>
            builder.AddRedisRaft("Orders").WithRedisConfiguration("databases", "32").PublishWithBackupVolume("50Gi", "shared"));

        Assert.True(published.Get<V1PersistentVolumeClaim>("orders-backup").Spec
            is { AccessModes: ["ReadWriteMany"], StorageClassName: "shared" });
        var restore = published.Get<V1CronJob>("orders-restore").Spec;
        Assert.True(restore.Suspend);
        Assert.All([published.GetNodePod("orders"), restore.JobTemplate.Spec.Template.Spec], pod =>
            Assert.Single(pod.Volumes, volume => volume.PersistentVolumeClaim?.ClaimName == "orders-backup"));
        Assert.Contains(restore.JobTemplate.Spec.Template.Spec.Containers[0].Env, variable => variable.Value == "--databases 32");
        Assert.Contains("\"raft.backup /backup/orders\"", published.Files["kubernetes/orders.sh"], StringComparison.Ordinal);
        Assert.Contains("\nname=orders\npublished_nodes=3\n", published.Files["kubernetes/orders-restore.sh"], StringComparison.Ordinal);
        Assert.DoesNotContain("Warning", published.Log, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_variables_of_an_object_store_come_from_the_Secret()
    {
        var published = await PublishedManifests.CreateAsync(builder =>
            builder.AddRedis("orders").WithRaft(group => group.PublishWithBackup("s3://bucket/orders", "AWS_ACCESS_KEY_ID")));

        Assert.All([published.GetNodePod("orders"), published.Get<V1CronJob>("orders-restore").Spec.JobTemplate.Spec.Template.Spec], pod =>
            Assert.Equal(
                "ORDERS_AWS_ACCESS_KEY_ID",
                pod.Containers[0].Env.Single(variable => variable.Name == "AWS_ACCESS_KEY_ID").ValueFrom.SecretKeyRef.Key));
        Assert.Contains("\nORDERS_AWS_ACCESS_KEY_ID=\n", published.Files["kubernetes/orders.env"], StringComparison.Ordinal);
        Assert.Empty(published.All<V1PersistentVolumeClaim>());
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task Compose_mounts_the_backup_volume_in_every_node()
    {
        using var application = new PublishedApp();
        var files = await application.PublishAsync("compose", builder => builder.AddRedisRaft("orders").PublishWithBackupVolume());
        await File.WriteAllTextAsync(
            application.GetPath("compose/.env"), files["compose/.env"].Replace("=\n", "=value\n", StringComparison.Ordinal));

        var configuration = await TargetTools.ComposeConfigurationAsync(application.GetPath("compose"));
        Assert.Equal(3, configuration.Split("/backup").Length - 1);
    }

    [Fact]
    public async Task Azure_rejects_a_backup_volume()
    {
        using var application = new PublishedApp();

        var exception = await Assert.ThrowsAsync<DistributedApplicationException>(() =>
            application.PublishAsync("manifest", builder => builder.AddRedisRaft("orders").PublishWithBackupVolume()));
        Assert.Contains("Call PublishWithBackup", exception.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("s3://key:TopSecret@bucket", "AWS_REGION")]
    [InlineData("/TopSecret", "AWS_REGION")]
    [InlineData("s3://bucket", "AWS_SECRET_ACCESS_KEY=TopSecret")]
    [InlineData("s3://bucket", "REDIS_PASSWORD")]
    public void Invalid_input_is_rejected_without_repeating_it(string location, string variable)
    {
        var group = TestApplication.NewBuilder().AddRedisRaft("orders");

        var exception = Assert.Throws<DistributedApplicationException>(() => group.PublishWithBackup(location, variable));
        Assert.DoesNotContain("TopSecret", exception.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_local_run_has_no_backup() =>
        Assert.Empty(TestApplication.NewBuilder().AddRedisRaft("orders").PublishWithBackupVolume().Resource.Settings.GetExtraLines());
}
