using Cairn.Client.Admin;
using Cairn.FunctionalTests.Damage;
using Cairn.FunctionalTests.Features.Model;

namespace Cairn.FunctionalTests.Features;

/// <summary>Changes the erasure code of the home store. The data is re-encoded while the other features go on.</summary>
internal sealed class CodeChangeFeature : Feature
{
    public override string[] Covers => ["admin ApplyLayout", "job move", "job layout"];

    public override int StepCount => 1;

    public override void Configure() => Home.DriveCount = 4;

    public override async Task<bool> StepAsync()
    {
        Run.Log("home: change the code to 3+1");
        await Home.Admin.ApplyLayoutAsync(new LayoutChangeRequest { Code = "3+1" }, default);
        return true;
    }

    public override Task FinishAsync() => Waiting.UntilAsync(async () =>
        (await Home.Admin.GetLayoutAsync(default)).CodeChange is { } change ? $"The change of the code does not end: {change}" : null);
}
