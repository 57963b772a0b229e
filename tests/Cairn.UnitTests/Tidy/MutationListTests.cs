using Xunit;

namespace Cairn.UnitTests.Tidy;

/// <summary>eng/mutations.sh is too slow for every run, so its list must not go stale unnoticed.</summary>
public sealed class MutationListTests
{
    [Fact]
    public void Each_mutation_finds_its_text_once() => TidyAssert.None(
        from record in Repository.Read("tests/mutations.txt").Split('\n').Where(line => line is [not '#', ..]).Chunk(5)
        where Repository.Read(record[1]).Split(record[2]).Length != 2
        select $"{record[0]}: {record[1]} must have this once: {record[2]}");
}
