using System.Text.Json.Serialization.Metadata;

namespace Cairn.Objects.Changes;

/// <summary>A kind of task that one node can hand to another. Running such a task twice must be harmless.</summary>
/// <param name="Name">It is on the wire, so never rename it.</param>
/// <param name="Request">Returns the JSON type of a request. It is a function so that the start of a node does not build the type.</param>
/// <param name="Response">Returns the JSON type of a response.</param>
/// <param name="HasFailed">Returns whether a response reports a failure.</param>
public sealed record DeliveryTopic<TRequest, TResponse>(
    string Name, Func<JsonTypeInfo<TRequest>> Request, Func<JsonTypeInfo<TResponse>> Response, Func<TResponse, bool> HasFailed)
{
    /// <summary>False for a question that every node answers for itself, which does not count as shared work.</summary>
    public bool IsTask { get; init; } = true;
}
