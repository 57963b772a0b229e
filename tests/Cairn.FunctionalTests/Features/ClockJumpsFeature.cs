using Cairn.FunctionalTests.Features.Model;

namespace Cairn.FunctionalTests.Features;

/// <summary>Lets the clock of a store jump, writes objects meanwhile, and corrects the clock.</summary>
internal sealed class ClockJumpsFeature : Feature
{
    public override string[] Covers => ["job clock", "job credential-eras"];

    public static async Task WriteAsync(FeatureRun run, ModelStore store, TimeSpan shift, int count)
    {
        run.Log($"{store}: the clock is wrong by {shift}");
        store.Clock.Shift = shift;
        for (int written = 0; written < count; written++)
        {
            await new ClientWrite(run, store).SendAsync();
        }

        store.Clock.Shift = TimeSpan.Zero;
        run.Log($"{store}: the clock is right");
    }

    public override async Task<bool> StepAsync()
    {
        // A site of the previous release delays a write that is dated ahead, and shows another date for one that is dated back.
        ModelStore store = Run.Twin?.Kind == StoreKind.Released ? Far : Run.PickNode();
        TimeSpan shift = Run.Pick(TimeSpan.FromMinutes(10), TimeSpan.FromDays(365)) * Run.Pick(1, -1);
        await WriteAsync(Run, store, shift, Run.Pick(1, 2));
        return true;
    }
}
