using System.Text.Json.Serialization;
using Cairn.Client.Admin;

namespace Cairn.Admin.Status;

/// <summary>What a node contributes to the verdict about itself. Nodes send it to each other, so fields are never renamed.</summary>
/// <param name="Advice">The node's problems.</param>
/// <param name="DrivePaths">The paths of the node's drives, by id.</param>
internal sealed record NodeAdvice(
    [property: JsonRequired] IReadOnlyList<Advice> Advice, [property: JsonRequired] IReadOnlyDictionary<string, string> DrivePaths)
{
    /// <summary>The largest number of drives on one disk, as far as the node knows.</summary>
    public int DrivesOnOneDevice { get; init; }

    /// <summary>What keeps a change of the erasure code from finishing, as far as the node knows, or null.</summary>
    public string? CodeChangeWaitsFor { get; init; }

    /// <summary>The node has a master key for new objects.</summary>
    public bool CanEncrypt { get; init; }

    /// <summary>The node has the master keys of all stored objects; null if that is unknown.</summary>
    public bool? CanDecrypt { get; init; }
}
