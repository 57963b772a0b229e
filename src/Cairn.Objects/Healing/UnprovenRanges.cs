using System.Text;
using Cairn.Drives.Registers;
using Cairn.Objects.Engine;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Healing;

/// <summary>The durable list of the ranges that were restored without proof that nothing was lost in them.</summary>
/// <remarks>
/// Each line of the <see cref="LossJournal"/> holds the description of a range as the name of its register, because the
/// bucket may be deleted before an operator removes the line.
/// See: docs/design/lost-ranges.md.
/// </remarks>
internal sealed class UnprovenRanges(StoreEngine engine)
{
    public static string NameOf(MissedWrite line) => Encoding.UTF8.GetString(line.Key.Name.Span);

    public ValueTask<bool> TryAddAsync(string name) => engine.Losses.TryAddAsync(
        RegisterKey.Of(RegisterSpace.Documents, default, Encoding.UTF8.GetBytes(name)), VersionId.Null, [LossJournal.Unproven]);

    public IAsyncEnumerable<MissedWrite> ReadAsync(CancellationToken cancellationToken) =>
        LossJournal.ReadAsync(LossJournal.Unproven, engine.Drives, after: null, cancellationToken);
}
