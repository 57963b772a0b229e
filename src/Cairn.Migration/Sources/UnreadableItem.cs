namespace Cairn.Migration.Sources;

/// <summary>Something that a source holds but cannot read.</summary>
/// <param name="Name">A name for people, such as "user alice".</param>
/// <param name="Reason">The cause and the remedy, in complete sentences and without secrets.</param>
public sealed record UnreadableItem(string Name, string Reason);
