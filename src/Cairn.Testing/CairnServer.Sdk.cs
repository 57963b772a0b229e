using System.Net;
using Amazon.Runtime;
using Amazon.S3;
using Cairn.Testing.Sdk;

namespace Cairn.Testing;

// The package Cairn.Testing.Core omits this file and the folder Sdk.
public sealed partial class CairnServer
{
    /// <summary>Creates a client of the AWS SDK that acts as the root user. It stays valid across resets.</summary>
    /// <param name="configure">Changes the client's settings, such as the number of retries.</param>
    public IAmazonS3 CreateS3Client(Action<AmazonS3Config>? configure = null) =>
        CreateS3Client(new BasicAWSCredentials(AccessKey, SecretKey), configure);

    /// <summary>Creates a client of the AWS SDK that uses other credentials.</summary>
    /// <param name="credentials">A key from the init file, temporary credentials, or anonymous credentials.</param>
    /// <param name="configure">Changes the client's settings, such as the number of retries.</param>
    public IAmazonS3 CreateS3Client(AWSCredentials credentials, Action<AmazonS3Config>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(credentials);
        ObjectDisposedException.ThrowIf(_node is null, this);
        AmazonS3Config config = new()
        {
            ServiceURL = Endpoint.ToString(),
            AuthenticationRegion = Region,
            ForcePathStyle = true,
            HttpClientFactory = _certificate is null ? null : new HandlerClientFactory(CreateHttpHandler),

            // The SDK refuses a custom endpoint if a variable or the user's AWS profile turns on one of these.
            UseDualstackEndpoint = false,
            UseFIPSEndpoint = false,
        };

        // A proxy from the environment could not reach this machine's loopback interface.
        config.SetWebProxy(new WebProxy());
        configure?.Invoke(config);
        return new PresigningS3Client(credentials, config, _model.TestClock);
    }
}
