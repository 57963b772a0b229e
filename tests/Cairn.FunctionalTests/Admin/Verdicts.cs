using Cairn.Client.Admin;
using Xunit;

namespace Cairn.FunctionalTests.Admin;

internal static class Verdicts
{
    /// <summary>Waits until no drive is being healed. Healing follows every start, and any write that a drive was late for.</summary>
    public static async Task<VerdictReport> GetHealedVerdictAsync(this AdminClient client)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        limit.CancelAfter(TimeSpan.FromMinutes(2));
        while (true)
        {
            VerdictReport verdict = await client.GetVerdictAsync(limit.Token);
            if (verdict.Advice.All(advice => advice.Code != "healing"))
            {
                return verdict;
            }

            await Task.Delay(TimeSpan.FromMilliseconds(50), limit.Token);
        }
    }
}
