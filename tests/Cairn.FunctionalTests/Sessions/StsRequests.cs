using System.Xml.Linq;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.SecurityToken;
using Amazon.SecurityToken.Model;
using Cairn.FunctionalTests.Hosting;
using Cairn.Primitives.SigV4;

namespace Cairn.FunctionalTests.Sessions;

/// <summary>Requests to the token service, by AWS's client and as other clients write them.</summary>
internal static class StsRequests
{
    private static readonly XNamespace Namespace = "https://sts.amazonaws.com/doc/2011-06-15/";

    public static AmazonSecurityTokenServiceClient CreateSts(Uri address, AWSCredentials keys) => new(
        keys,
        new AmazonSecurityTokenServiceConfig
        {
            ServiceURL = address.ToString(), AuthenticationRegion = "us-east-1", MaxErrorRetry = 0, UseHttp = true,
        });

    public static AmazonS3Client CreateS3(Uri address, Credentials keys) => new(
        keys,
        new AmazonS3Config
        {
            ServiceURL = address.ToString(), ForcePathStyle = true, AuthenticationRegion = "us-east-1", MaxErrorRetry = 0, UseHttp = true,
        });

    /// <summary>Temporary keys of somebody, by AWS's client.</summary>
    public static async Task<Credentials> AssumeRoleAsync(
        Uri address, string accessKey, string secretKey, string? policy = null, string role = "any")
    {
        using AmazonSecurityTokenServiceClient sts = CreateSts(address, new BasicAWSCredentials(accessKey, secretKey));
        AssumeRoleResponse answer = await sts.AssumeRoleAsync(new AssumeRoleRequest
        {
            RoleArn = $"arn:aws:iam::000000000000:role/{role}", RoleSessionName = "job-1", Policy = policy,
        });
        return answer.Credentials;
    }

    /// <summary>A form that is signed as MinIO's clients do: for no region, and with the hash of the body in a header.</summary>
    public static RawRequest Form(string form, string accessKey, string secretKey, string service = "sts") => new RawRequest("POST", "/")
    {
        Signer = new SigV4Signer(accessKey, secretKey, region: "", service),
        Headers = [("Content-Type", "application/x-www-form-urlencoded")],
    }.WithText(form);

    /// <summary>The text of an element of an answer, wherever it is.</summary>
    public static string? Find(this RawResponse answer, string element) =>
        answer.Xml.DescendantsAndSelf(Namespace + element).FirstOrDefault()?.Value;
}
