using Cairn.Drives.Index;
using Cairn.Drives.Registers;
using Cairn.Objects.Salvage;
using Cairn.Primitives.Ids;
using Xunit;

namespace Cairn.UnitTests.Salvage;

public sealed class LostKeysTests
{
    [Fact]
    public void A_range_is_split_into_the_keys_of_each_bucket_that_it_touches()
    {
        (BucketId Id, string Name)[] buckets =
            [(new(1), "before"), (new(2), "first"), (new(3), "whole"), (new(4), "last"), (new(5), "after")];
        IndexRange range = new(
            IndexFamily.Heads,
            RegisterKey.Of(RegisterSpace.Objects, new BucketId(2), "cat\0"u8).Encoded,
            RegisterKey.Of(RegisterSpace.Objects, new BucketId(4), "dog\0"u8).Encoded);

        LostKeys[] expected =
            [new("objects", "first", "cat", null), new("objects", "whole", null, null), new("objects", "last", null, "dog")];
        Assert.Equal(expected, LostKeys.Split(range, buckets));
    }
}
