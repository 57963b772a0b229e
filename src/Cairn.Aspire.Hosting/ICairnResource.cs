using Aspire.Hosting.ApplicationModel;

namespace Cairn.Aspire.Hosting;

/// <summary>A Cairn store in an Aspire application. Its endpoints are "http", for the S3 API, and "console".</summary>
public interface ICairnResource : IResourceWithEndpoints, IResourceWithWaitSupport
{
    /// <summary>The values that a client needs to reach the store.</summary>
    CairnConnection Connection { get; }
}
