using Cairn.Sql.Files;
using Cairn.Tables.Storage;
using Xunit;

namespace Cairn.UnitTests.Tables;

public sealed class RangeSetTests
{
    [Fact]
    public void What_is_missing_reaches_from_the_first_hole_of_a_range_to_its_last()
    {
        Random random = new(1);
        ByteRange Pick() => new(random.Next(90), random.Next(11));
        for (int round = 0; round < 200; round++)
        {
            (RangeSet set, bool[] isThere) = (RangeSet.Empty, new bool[100]);
            for (int step = 0; step < 30; step++)
            {
                (ByteRange added, ByteRange asked) = (Pick(), Pick());
                set = set.With([added]);
                Array.Fill(isThere, true, (int)added.Offset, (int)added.Length);
                int[] holes = [.. Enumerable.Range((int)asked.Offset, (int)asked.Length).Where(offset => !isThere[offset])];
                Assert.Equal(holes is [] ? null : new ByteRange(holes[0], holes[^1] - holes[0] + 1), set.FindMissing(asked));
                Assert.Equal(isThere.Count(there => there), set.SizeBytes);
            }
        }
    }
}
