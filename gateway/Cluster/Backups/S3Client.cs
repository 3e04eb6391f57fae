using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using Amazon;
using Amazon.Runtime;
using Amazon.Runtime.Internal;
using Amazon.S3;
using Amazon.S3.Model;

namespace Gateway.Cluster.Backups;

/// <summary>The SDK's client, which knows only what the place says, and sends each request once.</summary>
/// <remarks>
/// For each setting that is left out, the SDK reads environment variables and profiles, and for some the metadata service of a cloud. So
/// this sets them all, also to their defaults. Look for new ones when the SDK is updated.
/// </remarks>
internal sealed class S3Client(S3Place place, HttpClient http)
    : AmazonS3Client(new BasicAWSCredentials(place.KeyId, place.Secret), Configure(place, http))
{
    [SuppressMessage("Security", "CA5351", Justification = "S3 prescribes it, against damage on the way.")]
    public static string Md5Of(ReadOnlySpan<byte> content) => Convert.ToBase64String(MD5.HashData(content));

    protected override void CustomizeRuntimePipeline(RuntimePipeline pipeline)
    {
        base.CustomizeRuntimePipeline(pipeline);

        // Its retries may ask another host for the region of the bucket, with a client of the default configuration.
        pipeline.RemoveHandler<RetryHandler>();
        pipeline.AddHandlerBefore<ChecksumHandler>(new ContentMd5());
    }

    private static AmazonS3Config Configure(S3Place place, HttpClient http)
    {
        // Otherwise a profile decides whether each call is reported to a monitoring agent.
        AWSConfigs.CSMConfig.CSMEnabled = false;
        return new AmazonS3Config
        {
            ServiceURL = place.Endpoint.GetComponents(UriComponents.SchemeAndServer | UriComponents.Path, UriFormat.UriEscaped),
            AuthenticationRegion = place.Region,
            ForcePathStyle = !HasVirtualHost(place),
            HttpClientFactory = new OneClient(http),
            AllowAutoRedirect = false,
            RequestChecksumCalculation = RequestChecksumCalculation.WHEN_REQUIRED,
            ResponseChecksumValidation = ResponseChecksumValidation.WHEN_REQUIRED,

            // The server must refuse a clock that is far ahead: it would set locks that nobody can shorten.
            DisableClockSkewCorrection = true,

            DefaultConfigurationMode = DefaultConfigurationMode.Standard,
            RetryMode = RequestRetryMode.Standard,
            MaxErrorRetry = 0,
            IgnoreConfiguredEndpointUrls = true,
            EndpointDiscoveryEnabled = false,
            AccountIdEndpointMode = AccountIdEndpointMode.DISABLED,
            UseDualstackEndpoint = false,
            UseFIPSEndpoint = false,
            UseArnRegion = false,
            USEast1RegionalEndpointValue = S3UsEast1RegionalEndpointValue.Regional,
            DisableMultiregionAccessPoints = true,
            DisableS3ExpressSessionAuth = true,
            DisableRequestCompression = true,
            RequestMinCompressionSizeBytes = 0,
            AuthSchemePreference = [],
            SigV4aSigningRegionSet = [],
            ClientAppId = "Nasgate",
            DisableLogging = true,
        };
    }

    // Amazon's certificates do not cover a bucket with a dot as a host name.
    private static bool HasVirtualHost(S3Place place) =>
        place.Endpoint.Host.EndsWith(".amazonaws.com", StringComparison.Ordinal) && !place.Bucket.Contains('.');

    private sealed class OneClient(HttpClient http) : HttpClientFactory
    {
        public override HttpClient CreateHttpClient(IClientConfig clientConfig) => http;

        public override bool UseSDKHttpClientCaching(IClientConfig clientConfig) => false;

        public override bool DisposeHttpClientsAfterUse(IClientConfig clientConfig) => false;
    }

    /// <summary>Where a checksum is required, the SDK sends a CRC. All servers accept Content-MD5, and some nothing else.</summary>
    private sealed class ContentMd5 : PipelineHandler
    {
        public override Task<T> InvokeAsync<T>(IExecutionContext executionContext)
        {
            var request = executionContext.RequestContext.Request;
            if (request.OriginalRequest is DeleteObjectsRequest or PutObjectRetentionRequest)
            {
                request.Headers["Content-MD5"] = Md5Of(request.Content ?? Peek(request.ContentStream));
                request.ChecksumData = null;
            }

            return base.InvokeAsync<T>(executionContext);
        }

        private static byte[] Peek(Stream stream)
        {
            var content = new byte[stream.Length - stream.Position];
            stream.ReadExactly(content);
            stream.Position -= content.Length;
            return content;
        }
    }
}
