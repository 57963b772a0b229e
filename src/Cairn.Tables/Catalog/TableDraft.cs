using System.Collections.Immutable;
using Cairn.Tables.Iceberg;

namespace Cairn.Tables.Catalog;

/// <summary>Marks a state of a table that only one session sees.</summary>
/// <param name="Base">
/// The committed state that it was derived from, or null if the session has created the table.
/// </param>
/// <param name="Files">The uploaded data files and delete files that no snapshot names yet.</param>
internal sealed record TableDraft(TableState? Base, ImmutableList<DataFile> Files);
