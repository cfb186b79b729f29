using System.Diagnostics.CodeAnalysis;
using Amazon.Runtime;
using Amazon.Runtime.Credentials;
using Amazon.SecurityToken;
using RaftNode.Backups.Stores;

namespace RaftNode.CloudStores;

/// <summary>The keys in the environment or, without them, the AWS SDK's default credential chain, which is searched on first use.</summary>
internal sealed class S3Credentials : AWSCredentials
{
    private readonly ImmutableCredentials? _keys;
    private ImmutableCredentials? _latest;

    /// <summary>Reads the keys. The SDK creates its STS client by reflection, so the attributes keep it in a trimmed build.</summary>
    [DynamicDependency(DynamicallyAccessedMemberTypes.PublicConstructors, typeof(AmazonSecurityTokenServiceClient))]
    [DynamicDependency(DynamicallyAccessedMemberTypes.PublicConstructors, typeof(AmazonSecurityTokenServiceConfig))]
    public S3Credentials(StoreVariables variables)
    {
        // Half a key pair is a mistake, and must not silently select another identity.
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
