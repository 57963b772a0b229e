using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;

namespace Cairn.Aspire.Hosting;

/// <summary>The address and the credentials of a store. Each value can be passed to <c>WithEnvironment</c>.</summary>
/// <remarks>When the application is published, each value is a parameter that describes an existing store.</remarks>
public sealed class CairnConnection
{
    private const string DefaultRegion = "us-east-1";

    // The keys of AWS have these lengths, in characters.
    private const int AccessKeyLength = 20;
    private const int SecretKeyLength = 40;

    internal CairnConnection(IDistributedApplicationBuilder builder, string name, ReferenceExpression localPort)
    {
        AccessKey = AddKey(builder, $"{name}-access-key", AccessKeyLength);
        SecretKey = AddKey(builder, $"{name}-secret-key", SecretKeyLength);
        if (builder.ExecutionContext.IsPublishMode)
        {
            var region = builder.AddParameter($"{name}-region", DefaultRegion, publishValueAsDefault: true);
            Endpoint = ReferenceExpression.Create($"{builder.AddParameter($"{name}-endpoint").Resource}");
            Region = ReferenceExpression.Create($"{region.Resource}");
        }
        else
        {
            Endpoint = ReferenceExpression.Create($"http://{StoreEndpoints.Host}:{localPort}");
            Region = ReferenceExpression.Create($"{DefaultRegion}");
        }
    }

    /// <summary>The URL of the S3, STS and admin APIs.</summary>
    public ReferenceExpression Endpoint { get; }

    /// <summary>The region to sign requests for.</summary>
    public ReferenceExpression Region { get; }

    /// <summary>The parameter NAME-access-key. Unless it is configured, a local store generates it for its root user.</summary>
    public ParameterResource AccessKey { get; }

    /// <summary>The parameter NAME-secret-key. Unless it is configured, a local store generates it for its root user.</summary>
    public ParameterResource SecretKey { get; }

    private static ParameterResource AddKey(IDistributedApplicationBuilder builder, string name, int length)
    {
        // An existing store would not accept a generated key.
        if (builder.ExecutionContext.IsPublishMode)
        {
            return builder.AddParameter(name, secret: true).Resource;
        }

        GenerateParameterDefault generated = new() { MinLength = length, Special = false };
        return builder.AddParameter(name, generated, secret: true, persist: true).Resource;
    }
}
