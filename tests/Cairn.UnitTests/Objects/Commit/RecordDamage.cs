using Cairn.Drives.Registers;
using Cairn.Primitives.Ids;
using Xunit;

namespace Cairn.UnitTests.Objects.Commit;

/// <summary>Changes stored records directly on the drives.</summary>
internal static class RecordDamage
{
    public const byte NewerFormat = 99;

    public static Task SetFormatAsync(IEnumerable<FaultyDrive> drives, RegisterKey key, byte format = NewerFormat) =>
        CopyAsync(drives, key, key, body => [format, .. body[1..]]);

    public static async Task CopyAsync(
        IEnumerable<FaultyDrive> drives, RegisterKey from, RegisterKey to, Func<byte[], byte[]> change)
    {
        foreach (FaultyDrive drive in drives)
        {
            RegisterEntry old = (await drive.Inner.ReadAsync(from, VersionId.Null, false, default)).Value!.Entries[0];
            RegisterEntry entry =
                old with { Ballot = old.Ballot.Next, IsCommitted = false, Body = change(old.Body.ToArray()) };
            Assert.True((await drive.Inner.AcceptAsync(new(to, entry, default, false), default)).Value.IsAccepted);
            await drive.Inner.CommitAsync(new CommitRequest(to, entry.Slot, entry.Ballot, []), default);
        }
    }
}
