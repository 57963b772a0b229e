using Cairn.Objects.Events;

namespace Cairn.Brokers;

/// <summary>A connection to a broker or database. Only these types name a client library, which is loaded with the first one.</summary>
/// <remarks>Failure: any exception; the link is then disposed. Concurrency: several events at once.</remarks>
internal interface IBrokerLink : IAsyncDisposable
{
    /// <summary>Connects, and makes what the events go into. Called once.</summary>
    Task OpenAsync(CancellationToken cancellationToken);

    /// <summary>Returns only when the receiver has confirmed the event.</summary>
    Task SendAsync(ObjectEvent told, string region, CancellationToken cancellationToken);
}
