namespace Cairn.Operator.Stores.Planning;

/// <summary>A revision that is not tried again until the spec has changed.</summary>
/// <param name="Revision">The revision with which a node did not return.</param>
/// <param name="Message">A sentence that names the node and the cause.</param>
/// <param name="MayBeIrreversible">Whether every node had the revision, so that the store may have begun to use new formats.</param>
internal sealed record FailedUpgrade(string Revision, string Message, bool MayBeIrreversible);
