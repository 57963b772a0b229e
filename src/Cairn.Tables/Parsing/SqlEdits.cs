using System.Text;

namespace Cairn.Tables.Parsing;

/// <summary>Collects changes to a statement in any order, and applies them at once.</summary>
/// <remarks>Invariant: all offsets are those of the unchanged text, and no two replacements overlap.</remarks>
public sealed class SqlEdits
{
    // The rank orders the edits at one offset.
    private readonly List<(int Start, int Rank, int End, string Text)> _edits = [];

    public int Count => _edits.Count;

    public void Replace(SqlNode node, string text) => Replace(node.Start, node.End, text);

    public void Replace(int start, int end, string text) => _edits.Add((start, Count, end, text));

    /// <summary>Puts a part in parentheses. They enclose those of earlier calls for the same place.</summary>
    public void Bracket(int start, int end, string function = "")
    {
        _edits.Add((start, -Count - 1, start, $" {function}("));
        _edits.Add((end, int.MinValue, end, ")"));
    }

    /// <summary>Returns the same instance if there is no change.</summary>
    public ParsedSql ApplyTo(ParsedSql sql)
    {
        if (Count == 0)
        {
            return sql;
        }

        StringBuilder changed = new();
        int copied = 0;
        foreach ((int start, _, int end, string text) in InOrder())
        {
            changed.Append(sql.Text.AsSpan(copied..start)).Append(text);
            copied = end;
        }

        return changed.Append(sql.Text.AsSpan(copied)).ToString();
    }

    /// <summary>Gives a failure of the changed text its position in the unchanged text.</summary>
    public TableException Relocate(TableException failure) => new(failure.Error, failure.Message, failure)
    {
        Position = failure.Position is { } offset ? ToOriginal(offset) : null,
    };

    private int ToOriginal(int offset)
    {
        foreach ((int start, _, int end, string text) in InOrder())
        {
            if (offset < start + text.Length)
            {
                return Math.Min(offset, start);
            }

            offset -= text.Length - (end - start);
        }

        return offset;
    }

    private IOrderedEnumerable<(int Start, int Rank, int End, string Text)> InOrder() =>
        _edits.OrderBy(edit => (edit.Start, edit.Rank));
}
