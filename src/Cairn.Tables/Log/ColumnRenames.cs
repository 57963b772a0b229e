using System.Buffers;
using System.Text;
using System.Text.Json;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Rows;
using Cairn.Tables.Schemas;

namespace Cairn.Tables.Log;

/// <summary>The log names columns and not their ids. This lets its rows follow a column that is renamed before they are folded.</summary>
internal static class ColumnRenames
{
    /// <summary>
    /// Today's folded names by those in an earlier schema. A column that was added since counts with its first name.
    /// </summary>
    public static Dictionary<string, string> Since(int schemaId, TableMetadata table)
    {
        if (!table.Schemas.TryGetValue(schemaId, out IReadOnlyList<Column>? then))
        {
            return [];
        }

        Dictionary<int, string> now =
            table.Columns.ToDictionary(column => column.Id, column => ColumnName.Fold(column.Name));
        return then.Concat(table.Schemas.OrderBy(schema => schema.Key).SelectMany(schema => schema.Value))
            .Select(column => column with { Name = ColumnName.Fold(column.Name) })
            .Where(column => now.ContainsKey(column.Id))
            .DistinctBy(column => column.Id)
            .DistinctBy(column => column.Name)
            .Where(column => now[column.Id] != column.Name && !FixedColumns.IsReserved(now[column.Id]))
            .ToDictionary(column => column.Name, column => now[column.Id]);
    }

    /// <summary>Rewrites lines of the log. Where a row has both the old and the new name, the later one gets a number.</summary>
    public static (ReadOnlyMemory<byte> Lines, Dictionary<string, ValueKinds> Kinds) Apply(
        Dictionary<string, string> renames, ReadOnlyMemory<byte> lines, IReadOnlyDictionary<string, ValueKinds> kinds)
    {
        (ArrayBufferWriter<byte> output, Dictionary<string, ValueKinds> renamed, JsonMembers members) = (new(), [], new());
        foreach (ReadOnlyMemory<byte> line in GzipLines.Split(lines))
        {
            Utf8JsonReader reader = new(line.Span);
            reader.Read();
            members.TryRead(ref reader);
            (HashSet<string> taken, char before) = ([], '{');
            foreach (JsonMember member in members.Items)
            {
                string name = member.DecodeKey(line.Span);
                if (kinds.TryGetValue(name, out ValueKinds kind))
                {
                    name = ColumnName.Claim(renames.GetValueOrDefault(name, name), taken);
                    renamed[name] = renamed.GetValueOrDefault(name) | kind;
                }

                Encoding.UTF8.GetBytes(
                    $"{before}\"{JsonEncodedText.Encode(name, JsonText.Writing.Encoder)}\":", output);
                output.Write(member.ValueIn(line.Span));
                before = ',';
            }

            output.Write("}\n"u8);
        }

        return (output.WrittenMemory, renamed);
    }
}
