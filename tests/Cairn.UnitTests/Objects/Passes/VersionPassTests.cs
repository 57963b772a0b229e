using Cairn.Objects;
using Cairn.Objects.Buckets;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Passes;
using Cairn.Objects.Records;
using Cairn.Primitives.Ids;
using Cairn.UnitTests.Objects.Commit;
using Xunit;

namespace Cairn.UnitTests.Objects.Passes;

/// <summary>What a visitor is told of objects that do not fit into a page.</summary>
public sealed class VersionPassTests
{
    private const int Versions = 1_100;

    [Fact]
    public void An_object_with_very_many_versions_comes_in_runs_that_join() => QuorumFixture.Run(
        4,
        async store =>
        {
            await store.MakeBucketAsync();
            List<VersionId> written = [];
            for (int number = 0; number < Versions; number++)
            {
                ObjectResult<RegisterValue> version = await store.Quorum.WriteAsync(
                    RegisterNames.OfObject(new BucketId(7), number < 10 ? "a" : "b"),
                    new RegisterDraft { Body = VersionRecordCodec.Encode(new VersionRecord()) },
                    default);
                written.Add(version.Value!.Slot);
            }

            BucketCatalog catalog = new(store.Quorum, store.Engine.Environment, peers: null);
            Visitor visitor = new();
            VersionPass pass = new(store.Engine, null!, catalog, visitor, new PassOptions());
            BucketDescription bucket = (await catalog.FindAsync("bucket", default)).Value!;
            PassShare part = await pass.ShowAsync(bucket, visitor, new PassPosition { Bucket = "bucket" }, 1, default);
            Assert.False(part.IsDone);
            PassShare rest = await pass.ShowAsync(bucket, visitor, part.Position, int.MaxValue, default);
            Assert.True(rest.IsDone);
            Assert.Equal(Versions, part.Counts.Seen + rest.Counts.Seen);

            PassedObject[] runs = [.. visitor.Seen.Where(passed => passed.Key == "b")];
            Assert.Equal(2, runs.Length);
            Assert.Equal((0, null, true), (runs[0].Newer, runs[0].Replaced, runs[0].IsCut));
            Assert.Equal(
                (runs[0].Versions.Count, runs[0].Versions[^1].Birth.Time, false),
                (runs[1].Newer, runs[1].Replaced!.Value, runs[1].IsCut));
            Assert.Equal(
                written.Skip(10).Reverse(), runs.SelectMany(run => run.Versions).Select(version => version.Slot));
        },
        seeds: 1);

    private sealed class Visitor : IPassVisitor
    {
        public string Name => "test";

        public List<PassedObject> Seen { get; } = [];

        public ValueTask<ObjectResult<bool>> WantsAsync(string run, BucketDescription bucket, CancellationToken cancellationToken) =>
            ValueTask.FromResult<ObjectResult<bool>>(true);

        public ValueTask<ObjectResult<int>> VisitAsync(string run, PassedObject passed, CancellationToken cancellationToken)
        {
            Seen.Add(passed);
            return ValueTask.FromResult<ObjectResult<int>>(0);
        }

        public ValueTask<ObjectResult<int>> VisitAsync(
            string run, BucketDescription bucket, HeldUpload upload, CancellationToken cancellationToken) =>
            throw new NotSupportedException();
    }
}
