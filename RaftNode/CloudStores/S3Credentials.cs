using System.Diagnostics.CodeAnalysis;
using Amazon.Runtime;
using Amazon.Runtime.Credentials;
using Amazon.SecurityToken;
using RaftNode.Backups.Stores;

namespace RaftNode.CloudStores;

/// <summary>
/// Provides AWS credentials from the access keys in the environment. If no keys are set, the AWS SDK's default credential chain is resolved
/// on first use.
/// </summary>
internal sealed class S3Credentials : AWSCredentials
{
    private readonly ImmutableCredentials? _keys;
    private ImmutableCredentials? _latest;

    /// <summary>
    /// Reads the access keys from the environment. The attributes preserve the STS client in trimmed builds, because the SDK creates that
    /// client by reflection.
    /// </summary>
    [DynamicDependency(DynamicallyAccessedMemberTypes.PublicConstructors, typeof(AmazonSecurityTokenServiceClient))]
    [DynamicDependency(DynamicallyAccessedMemberTypes.PublicConstructors, typeof(AmazonSecurityTokenServiceConfig))]
    public S3Credentials(StoreVariables variables)
    {
        // If either key is set, require both. An incomplete key pair must not silently fall back to a different identity.
        if ((variables.Find(StoreVariables.AccessKey) ?? variables.Find(StoreVariables.SecretKey)) is not null)
        {
            _keys = new ImmutableCredentials(
                variables.Require(StoreVariables.AccessKey),
                variables.Require(StoreVariables.SecretKey),
                variables.Find(StoreVariables.SessionToken));
        }
    }

    public bool UsesChain => _keys is null;

    public IEnumerable<string?> Secrets => [_latest?.SecretKey, _latest?.Token];

    public override ImmutableCredentials GetCredentials() =>
        _latest = _keys ?? DefaultAWSCredentialsIdentityResolver.GetCredentials().GetCredentials();

    public override async Task<ImmutableCredentials> GetCredentialsAsync() =>
        _latest = _keys ?? await (await DefaultAWSCredentialsIdentityResolver.GetCredentialsAsync()).GetCredentialsAsync();
}
