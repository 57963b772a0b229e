using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;

namespace Cairn.Aspire.Hosting;

/// <summary>A store that runs as a <c>cairn server</c> process and keeps its data in a folder.</summary>
public sealed class CairnExecutableResource : ExecutableResource, ICairnResource
{
    internal CairnExecutableResource(IDistributedApplicationBuilder builder, string name)
        : base(name, "cairn", builder.AppHostDirectory)
    {
        EndpointReference api = new(this, StoreEndpoints.Api);
        Connection = new CairnConnection(builder, name, ReferenceExpression.Create($"{api.Property(EndpointProperty.Port)}"));
    }

    /// <inheritdoc/>
    public CairnConnection Connection { get; }
}
