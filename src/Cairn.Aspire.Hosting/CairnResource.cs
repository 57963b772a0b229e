using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;

namespace Cairn.Aspire.Hosting;

/// <summary>A store that runs inside the AppHost and keeps its data in memory.</summary>
public sealed class CairnResource : Resource, ICairnResource
{
    internal CairnResource(IDistributedApplicationBuilder builder, string name)
        : base(name)
    {
        Port = new HostedPort(name);
        Connection = new CairnConnection(builder, name, ReferenceExpression.Create($"{Port}"));
    }

    /// <inheritdoc/>
    public CairnConnection Connection { get; }

    internal HostedPort Port { get; }
}
