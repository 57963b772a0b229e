using Cairn.Drives.Index;

namespace Cairn.Testing.Drives;

/// <summary>An entry of a <see cref="MemoryIndex"/>. Rows are ordered by family and key, and the value is ignored.</summary>
internal sealed record MemoryRow(IndexFamily Family, ReadOnlyMemory<byte> Key, ReadOnlyMemory<byte> Value = default)
{
    public static IComparer<MemoryRow> Order { get; } = Comparer<MemoryRow>.Create(static (left, right) =>
        left.Family == right.Family ? left.Key.Span.SequenceCompareTo(right.Key.Span) : (int)left.Family - (int)right.Family);
}
