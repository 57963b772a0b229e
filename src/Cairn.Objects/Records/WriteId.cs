using Cairn.Primitives.Ids;

namespace Cairn.Objects.Records;

/// <summary>Names one write on all sites.</summary>
/// <param name="Site">Where it was made.</param>
/// <param name="Birth">When, by the clock of that site. No other write has it.</param>
public readonly record struct WriteId(ulong Site, Ballot Birth);
