using System.Collections.Immutable;

namespace Cairn.Primitives.Resources;

/// <summary>Collects the shortages of a node's bounded resources, so that the node's health names each of them.</summary>
/// <remarks>
/// Purpose: each resource is bounded by the code that owns it. The owner registers a check here, and needs to know nothing about health.
/// Concurrency: any caller. A check runs on the thread of a health request, so it must not block.
/// </remarks>
public sealed class NodeResources
{
    private ImmutableList<Func<ResourceShortage?>> _checks = [];

    /// <summary>Registers a check for the lifetime of the node. The check returns null while enough of its resource is left.</summary>
    public void Add(Func<ResourceShortage?> check) => ImmutableInterlocked.Update(ref _checks, checks => checks.Add(check));

    public IReadOnlyList<ResourceShortage> FindShortages() => [.. _checks.Select(check => check()).OfType<ResourceShortage>()];
}
