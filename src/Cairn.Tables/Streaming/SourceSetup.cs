using System.Text.RegularExpressions;
using Cairn.Tables.Catalog;
using Cairn.Tables.Topics;

namespace Cairn.Tables.Streaming;

/// <summary>Creates sources and changes their connection settings.</summary>
/// <remarks>
/// Steps: (1) check the request and the brokers; (2) create the tables; (3) record the first offsets in the table, so
/// that "latest" means the same to every node; (4) store the definition.
/// Failure: the request can be repeated.
/// </remarks>
internal sealed partial class SourceSetup(SourceParts parts)
{
    public async Task<string> PutAsync(SourceRequest request, CancellationToken cancellationToken)
    {
        CheckName(request.Name); // (1)
        TableName name = TableName.Parse(request.Table);
        SourceStart start = new(request.Start, parts.Core.Time.GetUtcNow());
        TableOutline? found = (await parts.Core.Names.FindOutlineAsync(name, cancellationToken))?.RequireManaged();
        if (found is not null && RejectedMessages.AreKeptIn(found))
        {
            throw TableException.Invalid($"The table {name} holds rejected messages. Choose another table.");
        }

        List<SourceDefinition> all = await parts.Catalog.ListAsync(cancellationToken);
        SourceDefinition? former = all.Find(each => each.Name == request.Name);
        SourceDefinition source = new(request.Name, found?.Id ?? "", $"{name}", request.Address.Topic, "");
        CheckConflicts(source, former, all.FindAll(each => each != former));
        await using ITopicReader reader = parts.Catalog.Environment.OpenTopic(request.Address);
        TopicDescription topic = await reader.DescribeAsync(cancellationToken);
        IReadOnlyList<long> offsets = await start.FindOffsetsAsync(reader, topic, cancellationToken);

        // This check prevents a rollback to an earlier release, so it comes last.
        if (await parts.Catalog.Environment.AllowAsync(cancellationToken) is { } obstacle)
        {
            throw TableException.Invalid(SqlCondition.NotInPrerequisiteState, obstacle);
        }

        (TableState table, _) = await parts.Core.EnsureTableAsync(name, new(), [], cancellationToken); // (2)
        await parts.Rejected.EnsureTableAsync(name, cancellationToken);
        source = source with { TableId = table.RequireManaged().Id };
        source = await parts.Catalog.SealAsync(source, request.Address, cancellationToken);
        bool hasOffsets = (await parts.LanesOf(source).ReadAsync(cancellationToken)).Count > 0;
        if (!hasOffsets)
        {
            await parts.LanesOf(source).RegisterAsync(topic.Id, offsets, cancellationToken); // (3)
        }

        await parts.Catalog.ChangeAsync(source.Name, (present, others) => // (4)
        {
            CheckConflicts(source, present, others);
            return source with { IsPaused = present?.IsPaused ?? false, Stop = present?.Stop };
        }, cancellationToken);
        return Describe(source, former, hasOffsets, request.Start is not null);
    }

    private static string Describe(SourceDefinition source, SourceDefinition? former, bool hasOffsets, bool hasStart)
    {
        string text = former is null
            ? $"The source {source.Name} now reads the topic {source.Topic} into the table {source.Table}. "
                + $"Rejected messages go to the table {RejectedMessages.NameFor(TableName.Parse(source.Table))}."
            : $"The connection settings of the source {source.Name} were replaced.";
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
