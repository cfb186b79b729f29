using System.Text.RegularExpressions;
using RedisTopologies.Hosting.Model.Configuration;
using RedisTopologies.Hosting.Publishing;
using RedisTopologies.Hosting.Publishing.Workloads;

namespace Aspire.Hosting;

/// <summary>Provides extension methods for backing up a published Raft group. These methods have no effect in run mode.</summary>
public static partial class RedisRaftBackupExtensions
{
    /// <summary>Continuously backs up the published Raft group to a volume that all of its nodes share.</summary>
    /// <remarks>
    /// On Kubernetes, the volume is a ReadWriteMany claim named <c>{name}-backup</c>, and the published script <c>{name}-restore.sh</c>
    /// restores the group. Azure and compute environments don't support the volume. Use <see cref="PublishWithBackup"/> there.
    /// </remarks>
    /// <param name="builder">The Raft group's resource builder.</param>
    /// <param name="size">The size of the claim, such as <c>50Gi</c>. Defaults to <c>8Gi</c>.</param>
    /// <param name="storageClass">A storage class that supports ReadWriteMany. Defaults to the cluster's default storage class.</param>
    /// <returns>The <see cref="IResourceBuilder{T}"/> for chaining.</returns>
    /// <exception cref="DistributedApplicationException">The size or the storage class is invalid.</exception>
    [AspireExport]
    public static IResourceBuilder<RedisRaftResource> PublishWithBackupVolume(
        this IResourceBuilder<RedisRaftResource> builder, string? size = null, string? storageClass = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        var name = PublishedName.Normalize(builder.Resource.Name);
        var storage = new WorkloadOptions { StorageSize = size, StorageClass = storageClass };
        WorkloadValidator.Validate(storage, $"{builder.Resource.Name}: {nameof(PublishWithBackupVolume)}: ");
        return SetBackup(builder, new($"{PublishedBackup.Directory}/{name}") { Volume = new($"{name}-backup", storage) });
    }

    /// <summary>Continuously backs up the published Raft group to an S3-compatible store or to Azure Blob Storage.</summary>
    /// <remarks>On Kubernetes, the published script <c>{name}-restore.sh</c> restores the group.</remarks>
    /// <param name="builder">The Raft group's resource builder.</param>
    /// <param name="location">The backup location: <c>s3://bucket/prefix</c> or <c>azure://container/prefix</c>.</param>
    /// <param name="variables">
    /// The names of the environment variables that configure the store, such as <c>AWS_ACCESS_KEY_ID</c>. Each gets its value from a secret
    /// parameter, such as <c>{name}-aws-access-key-id</c>.
    /// </param>
    /// <returns>The <see cref="IResourceBuilder{T}"/> for chaining.</returns>
    /// <exception cref="DistributedApplicationException">The location or a variable name is invalid.</exception>
    [AspireExport]
    public static IResourceBuilder<RedisRaftResource> PublishWithBackup(
        this IResourceBuilder<RedisRaftResource> builder, string location, params string[] variables)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(location);
        ArgumentNullException.ThrowIfNull(variables);
        var name = builder.Resource.Name;

        // Don't repeat invalid input in the messages, because it may contain credentials.
        if (!StoreLocation().IsMatch(location))
        {
            throw new DistributedApplicationException(
                $"{name}: the backup location must have the form s3://bucket/prefix or azure://container/prefix, and can contain only "
                + $"letters, digits and -_./ after the scheme. To back up to a volume, call {nameof(PublishWithBackupVolume)}.");
        }

        if (!Array.TrueForAll(variables, variable => variable is not null && StoreVariable().IsMatch(variable)))
        {
            throw new DistributedApplicationException(
                $"{name}: each backup variable must be a name that starts with AWS_ or AZURE_, such as AWS_REGION. "
                + "Pass only the names, and supply the values as parameters when you deploy.");
        }

        var secrets = variables.Distinct(StringComparer.Ordinal).ToDictionary(
            variable => variable,
            variable => SecretParameter.Create(builder.ApplicationBuilder, $"{name}-{PublishedName.Normalize(variable)}"),
            StringComparer.Ordinal);
        return SetBackup(builder, new(location.TrimEnd('/')) { Secrets = secrets });
    }

    private static IResourceBuilder<RedisRaftResource> SetBackup(IResourceBuilder<RedisRaftResource> builder, PublishedBackup backup) =>
        builder.Resource.Publication is null
            ? builder
            : RedisTopologySettingsExtensions.Change(builder, settings => settings.Backup = backup);

    [GeneratedRegex(@"^(?:s3|azure)://[A-Za-z0-9][-_./A-Za-z0-9]*\z", RegexOptions.None, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex StoreLocation();

    [GeneratedRegex(@"^(?:AWS|AZURE)(?:_[A-Z0-9]+)+\z", RegexOptions.None, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex StoreVariable();
}
