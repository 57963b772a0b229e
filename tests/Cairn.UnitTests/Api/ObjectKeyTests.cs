using Cairn.Http.Targets;
using FsCheck;
using FsCheck.Fluent;
using Xunit;

namespace Cairn.UnitTests.Api;

/// <summary>Method: random walks through folders, judged by .NET's own reading of the path.</summary>
public sealed class ObjectKeyTests
{
    private static readonly string[] Segments = ["..", ".", "", "a", "...", "a..", "..b"];

    [Fact]
    public void Key_is_refused_exactly_when_it_leads_out_of_its_folder() => Prop.ForAll<int[]>(choices =>
    {
        string[] segments = [.. choices.Select(choice => Segments[(uint)choice % Segments.Length])];
        // Out and in again is out, too: each step has to stay inside.
        bool isInside = Enumerable.Range(0, segments.Length + 1).All(
            count => Path.GetFullPath("/bucket/" + string.Join('/', segments.Take(count))).StartsWith("/bucket", StringComparison.Ordinal));
        return ObjectKey.CheckNew(string.Join('/', segments)) is null == isInside;
    }).QuickCheckThrowOnFailure();
}
