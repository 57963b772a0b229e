using System.Text.RegularExpressions;
using Cairn.Tables.Catalog;
using Cairn.Tables.Log;
using Cairn.Tables.Messages;
using Cairn.Tables.Schemas;
using Cairn.Tables.Topics;

namespace Cairn.Tables.Streaming;

/// <summary>Creates sources, and changes their connection settings and mappings.</summary>
/// <remarks>
/// Steps: (1) check the request, the brokers and some messages; (2) create the tables; (3) record the first offsets in the table, so
/// that "latest" means the same to every node; (4) store the definition.
/// Failure: the request can be repeated.
/// </remarks>
internal sealed partial class SourceSetup(SourceParts parts)
{
    private const string Redo = "The source is reading already. To start over, remove it, and add it with a new table after a --dry-run.";

    public async Task<SourceReceipt> PutAsync(SourceRequest request, CancellationToken cancellationToken)
    {
        CheckName(request.Name); // (1)
        request.Mapping?.Check();
        TableName name = TableName.Parse(request.Table);
        SourceStart start = new(request.Start, parts.Core.Time.GetUtcNow());
        TableState? found = (await parts.Core.Names.FindAsync(name, cancellationToken))?.RequireManaged();
        if (found is not null && RejectedMessages.AreKeptIn(found.Outline))
        {
            throw TableException.Invalid($"The table {name} holds rejected messages. Choose another table.");
        }

        List<SourceDefinition> all = await parts.Catalog.ListAsync(cancellationToken);
        SourceDefinition? former = all.Find(each => each.Name == request.Name);
        SourceDefinition source = Inherit(new(request.Name, found?.Id ?? "", $"{name}", request.Address.Topic, ""), former, request);
        CheckConflicts(source, former, all.FindAll(each => each != former));
        if (found is not null && source.Mapping is not null)
        {
            MappingCheck.Demand(found.Outline, source.Mapping);
        }

        await using ITopicReader reader = parts.Catalog.Environment.OpenTopic(request.Address);
        TopicDescription topic = await reader.DescribeAsync(cancellationToken);
        IReadOnlyList<long> offsets = await start.FindOffsetsAsync(reader, topic, cancellationToken);
        SourceReceipt trial = new("", []);
        if (former is null || request is { Mapping: not null } or { IsDryRun: true })
        {
            List<LanePosition> known = found is null ? [] : await parts.LanesOf(source).ReadAsync(cancellationToken);
            IReadOnlyList<long> starts = known.Count > 0 ? known.ConvertAll(position => position.Offset.Next) : offsets;
            try
            {
                trial = await TryOutAsync(
                    source, found, await SourceSample.ReadAsync(parts, reader, topic, starts, cancellationToken), cancellationToken);
            }
            catch (TableException failure) when (!request.IsDryRun)
            {
                trial = new("", [$"The first messages could not be checked. {failure.Message}"]);
            }
        }

        return request.IsDryRun
            ? trial
            : new(
                await StoreAsync(request, source, former, topic.Id, offsets, cancellationToken),
                trial.Warnings.Count == 0 ? [] : [.. trial.Warnings, Redo]);
    }

    /// <summary>A request that only replaces a password must not change what the source stores.</summary>
    private static SourceDefinition Inherit(SourceDefinition source, SourceDefinition? former, SourceRequest request) => source with
    {
        Mapping = request.Mapping is null ? former?.Mapping : request.Mapping.IsEmpty ? null : request.Mapping,
        ConvertsValues = request.Mapping is not null || former?.ConvertsValues != false,
    };

    private static TableSettings ChooseSettings(SourceDefinition source) =>
        new() { HasUniqueIds = source.Mapping?.IsKeyed == true, AutoColumns = TableLimits.SourceColumns };

    private static IReadOnlyList<ColumnDeclaration> ListMetadata(SourceDefinition source) =>
        source.Mapping is { Metadata: true } ? SourceMapping.MetadataColumns : [];

    private async Task<SourceReceipt> TryOutAsync(
        SourceDefinition source, TableState? found, SourceSample sample, CancellationToken cancellationToken)
    {
        TableOutline table = found?.Outline ?? TableOutline.OfNewTable(ChooseSettings(source), [FixedColumns.Id, FixedColumns.Timestamp]);
        if (!table.IsExact)
        {
            IReadOnlyList<Column> stored = found is null ? [] : await parts.LanesOf(source).ReadColumnsAsync(cancellationToken);
            IReadOnlyList<Column> columns = stored.Count > 0 ? stored : table.Shape.Columns;
            table = table with { Shape = new(SchemaPlan.Declare(columns, columns.Max(column => column.Id), ListMetadata(source))) };
        }

        SourcePreview preview = sample.Convert(source, table, found);
        List<string> warnings = [.. MappingCheck.ListDoubts(table, source.Mapping, sample.Messages)];
        if (preview.Rows.FirstOrDefault(row => row.Action == "reject") is { } rejected)
        {
            warnings.Add($"The message at offset {rejected.Offset} of partition {rejected.Partition} cannot be stored. {rejected.Note}");
        }

        string outcome = preview.Rows.Count == 0 ? "The topic has no rows to show." : "These are the first rows as they would be stored.";
        return new($"{outcome} Nothing was changed.", warnings, preview);
    }

    private async Task<string> StoreAsync(
        SourceRequest request, SourceDefinition source, SourceDefinition? former, string topicId, IReadOnlyList<long> offsets,
        CancellationToken cancellationToken)
    {
        // These checks prevent a rollback to an earlier release, so they come last.
        if (await parts.Catalog.Environment.AllowAsync(cancellationToken) is { } obstacle)
        {
            throw TableException.Invalid(SqlCondition.NotInPrerequisiteState, obstacle);
        }

        await (source.Mapping is null ? Task.CompletedTask : parts.Core.Parts.RequireMappingsAsync(cancellationToken));
        TableName name = TableName.Parse(request.Table);
        (TableState table, _) = await parts.Core.EnsureTableAsync(name, ChooseSettings(source), [], cancellationToken); // (2)
        MappingCheck.Demand(table.RequireManaged().Outline, source.Mapping ?? new());
        if (!table.Outline.IsExact && ListMetadata(source) is [_, ..] metadata)
        {
            await parts.Core.DeclareColumnsAsync(table, metadata, cancellationToken);
        }

        await parts.Rejected.EnsureTableAsync(name, cancellationToken);
        source = await parts.Catalog.SealAsync(source with { TableId = table.Id }, request.Address, cancellationToken);
        bool hasOffsets = (await parts.LanesOf(source).ReadAsync(cancellationToken)).Count > 0;
        if (!hasOffsets)
        {
            await parts.LanesOf(source).RegisterAsync(topicId, offsets, cancellationToken); // (3)
        }

        await parts.Catalog.ChangeAsync(source.Name, (present, others) => // (4)
        {
            CheckConflicts(source, present, others);
            return Inherit(source, present ?? former, request) with { IsPaused = present?.IsPaused ?? false, Stop = present?.Stop };
        }, cancellationToken);
        return Describe(source, former, hasOffsets, request.Start is not null);
    }

    private static string Describe(SourceDefinition source, SourceDefinition? former, bool hasOffsets, bool hasStart)
    {
        string text = former is null
            ? $"The source {source.Name} now reads the topic {source.Topic} into the table {source.Table}. "
                + $"Rejected messages go to the table {RejectedMessages.NameFor(TableName.Parse(source.Table))}."
            : $"The connection settings of the source {source.Name} were replaced.";
        if (former is not null && JsonText.EncodeText(former.Mapping) != JsonText.EncodeText(source.Mapping))
        {
            text += " So was its mapping, which does not change the rows that the table already has.";
        }

        if (hasOffsets)
        {
            text += " It continues from the offsets that the table already has for this topic.";
            text += hasStart ? " The start was ignored; to read from there, use a new table." : "";
        }

        return former is null or { IsPaused: false, Stop: null } ? text : text + " It waits until you resume it.";
    }

    private static void CheckName(string name)
    {
        if (!SourceName().IsMatch(name))
        {
            throw TableException.Invalid("A source name must have 1 to 64 letters, digits, periods, hyphens or "
                + "underscores, and begin with a letter or a digit.");
        }
    }

    private static void CheckConflicts(SourceDefinition wanted, SourceDefinition? former, List<SourceDefinition> others)
    {
        bool IsSameFlow(SourceDefinition other) => other.TableId == wanted.TableId && other.Topic == wanted.Topic;
        if (former is not null && !IsSameFlow(former))
        {
            throw new TableException(TableError.Exists, $"The source {wanted.Name} already exists. It reads the topic "
                + $"{former.Topic} into the table that was named {former.Table} when it was added, even if that table "
                + "has been renamed or dropped. Choose another name, or remove the source first.");
        }

        if (others.Find(IsSameFlow) is { } rival)
        {
            throw new TableException(TableError.Exists, $"The source {rival.Name} already reads the topic "
                + $"{wanted.Topic} into this table. Use that source, or another table.");
        }

        if (others.Count >= TableLimits.Sources)
        {
            throw TableException.LimitExceeded($"There can be at most {TableLimits.Sources} sources. Remove one.");
        }
    }

    [GeneratedRegex(@"^[A-Za-z0-9][A-Za-z0-9._-]{0,63}\z")]
    private static partial Regex SourceName();
}
