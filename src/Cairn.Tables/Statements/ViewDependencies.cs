using Cairn.Tables.Catalog;
using Cairn.Tables.Core;
using Cairn.Tables.Storage;

namespace Cairn.Tables.Statements;

/// <summary>Finds the views that depend on a table or a view.</summary>
/// <remarks>
/// Purpose: a view refers to names, whereas PostgreSQL's views follow a renamed table. dbt renames a table, drops it
/// with CASCADE, and then expects its views to be gone. A rename on the PostgreSQL port therefore records the dependent
/// views in the renamed table or view.
/// Invariant: the record identifies definitions and not names, so it never applies to a view that was replaced since.
/// </remarks>
internal sealed class ViewDependencies
{
    private readonly TableCore _core;
    private readonly Dictionary<TableName, Entry> _views;
    private readonly ILookup<TableName, Entry> _bySource;
    private readonly ILookup<string, Entry> _byDefinition;

    private ViewDependencies(TableCore core, Entry[] views)
    {
        _core = core;
        _views = views.ToDictionary(view => view.Name);
        _byDefinition = views.ToLookup(view => view.DefinitionId);
        _bySource = views.SelectMany(view => view.Reads, (view, source) => (View: view, Source: source))
            .ToLookup(pair => pair.Source, pair => pair.View);
    }

    /// <summary>Reads all views, whoever may see them.</summary>
    public static async Task<ViewDependencies> ReadAsync(TableCore core, CancellationToken cancellationToken)
    {
        List<TableName> names = await core.Names.ListNamesAsync(null, cancellationToken);
        List<Entry?> views = await StoreCalls.MapAsync(names, name => FindAsync(core, name, cancellationToken));
        return new ViewDependencies(core, [.. views.OfType<Entry>()]);
    }

    /// <summary>Lists the views that read the name, and for PostgreSQL also those from before a rename.</summary>
    public async Task<TableName[]> ListReadersAsync(
        TableName source, SqlDialect dialect, CancellationToken cancellationToken)
    {
        if (!dialect.IsPostgres)
        {
            return [.. _bySource[source].Select(view => view.Name)];
        }

        string? former = _views.GetValueOrDefault(source)?.FormerReaders;
        if (!_views.ContainsKey(source) && await _core.Names.FindAsync(source, cancellationToken) is { } table)
        {
            former = table.Metadata.Properties.GetValueOrDefault(TableProperties.FormerReaders);
        }

        IEnumerable<Entry> recorded = (former?.Split(' ') ?? []).SelectMany(id => _byDefinition[id]);
        return [.. _bySource[source].Concat(recorded).Select(view => view.Name).Distinct()];
    }

    /// <summary>Returns the value of <see cref="TableProperties.FormerReaders"/>, or null if there are none.</summary>
    public string? Encode(TableName[] readers) =>
        readers.Length == 0 ? null : string.Join(' ', readers.Select(name => _views[name].DefinitionId));

    private static async Task<Entry?> FindAsync(TableCore core, TableName name, CancellationToken cancellationToken)
    {
        try
        {
            ViewMetadata? view = await core.Names.FindViewAsync(name, cancellationToken);
            string? former = view?.Properties.GetValueOrDefault(TableProperties.FormerReaders);
            return view is null ? null : new Entry(name, view.DefinitionId, view.Reads, former);
        }
        catch (TableException failure) when (failure.Error == TableError.Damaged)
        {
            // Nobody can query this view, so it depends on nothing, and it must not block other users' statements.
            return null;
        }
    }

    private sealed record Entry(
        TableName Name, string DefinitionId, IReadOnlyList<TableName> Reads, string? FormerReaders);
}
