using Cairn.Objects.Sites;

namespace Cairn.Federation.Formats;

/// <summary>A version of another site that release 0.4.0 could not merge.</summary>
/// <param name="Name">The version.</param>
/// <param name="Id">A random number, so that a retry does not remove the entry of a later change.</param>
internal sealed record QuarantinedVersion(SlotName Name, ulong Id);
