using Amazon;
using Amazon.Runtime;
using Amazon.S3;
using RaftNode.Backups.Stores;

namespace RaftNode.CloudStores;

/// <summary>Holds the S3 client options, which are read from environment variables and the AWS profile.</summary>
internal sealed class S3Options
{
    /// <summary>The region used to sign requests to S3-compatible stores that don't have regions.</summary>
    private const string DefaultRegion = "us-east-1";

    /// <summary>
    /// The maximum number of retries per request. A restore recovers from transient failures but still reports a persistent failure within
    /// seconds.
    /// </summary>
    private const int Retries = 2;

    private readonly string? _endpoint;
    private readonly string _region;

    public S3Options(StoreVariables variables, bool mayUseInstanceMetadata)
    {
        _endpoint = variables.FindUrl("AWS_ENDPOINT_URL_S3") ?? variables.FindUrl("AWS_ENDPOINT_URL")
            ?? (new AmazonS3Config().ServiceURL is [_, ..] ofProfile ? ofProfile : null);
        _region = variables.Find("AWS_REGION") ?? variables.Find("AWS_DEFAULT_REGION")
            ?? FallbackRegionFactory.GetRegionEndpoint(mayUseInstanceMetadata && _endpoint is null)?.SystemName
            ?? (_endpoint is null ? null : DefaultRegion)
            ?? throw new IOException("Set the environment variable AWS_REGION, or AWS_ENDPOINT_URL for an S3-compatible store");
        ForcePathStyle = variables.FindBoolean("AWS_S3_FORCE_PATH_STYLE");
        SendsCrc = variables.Find("AWS_REQUEST_CHECKSUM_CALCULATION")?.ToUpperInvariant() is "WHEN_SUPPORTED";
        KmsKeyId = variables.Find("AWS_S3_SSE_KMS_KEY_ID");
        Encryption = variables.Find("AWS_S3_SSE") ?? (KmsKeyId is null ? null : "aws:kms");
    }

    /// <summary>
    /// Gets a value indicating whether to use path-style instead of virtual-hosted addressing, or null to choose automatically.
    /// </summary>
    public bool? ForcePathStyle { get; }

    /// <summary>
    /// Gets a value indicating whether uploads send a CRC-32 header instead of Content-MD5. Many S3-compatible stores reject the CRC-32
    /// header.
    /// </summary>
    public bool SendsCrc { get; }

    /// <summary>Gets the server-side encryption method to request for uploads, or null to use the bucket's default.</summary>
    public string? Encryption { get; }

    public string? KmsKeyId { get; }

    /// <summary>Creates the configuration for an S3 client.</summary>
    /// <param name="forcePathStyle">Whether to use path-style addressing, or null to use it only with a custom endpoint.</param>
    public AmazonS3Config CreateConfig(bool? forcePathStyle)
    {
        var config = new AmazonS3Config
        {
            MaxErrorRetry = Retries,
            ForcePathStyle = forcePathStyle ?? _endpoint is not null,
            RequestChecksumCalculation = SendsCrc ? RequestChecksumCalculation.WHEN_SUPPORTED : RequestChecksumCalculation.WHEN_REQUIRED,
            ResponseChecksumValidation = ResponseChecksumValidation.WHEN_REQUIRED,
        };
        if (_endpoint is null)
        {
            config.RegionEndpoint = RegionEndpoint.GetBySystemName(_region);
        }
        else
        {
            (config.ServiceURL, config.AuthenticationRegion) = (_endpoint, _region);
        }

        return config;
    }
}
