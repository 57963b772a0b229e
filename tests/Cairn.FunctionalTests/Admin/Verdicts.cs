using Cairn.Client.Admin;
using Xunit;

namespace Cairn.FunctionalTests.Admin;

internal static class Verdicts
{
    /// <summary>Waits for the end of healing and of the check of master keys, which follow every start.</summary>
    public static async Task<VerdictReport> GetHealedVerdictAsync(this AdminClient client)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        limit.CancelAfter(TimeSpan.FromMinutes(2));
        while (true)
        {
            VerdictReport verdict = await client.GetVerdictAsync(limit.Token);
            if (verdict.Advice.All(advice => advice.Code is not ("healing" or "unknown")))
            {
                return verdict;
            }

            await Task.Delay(TimeSpan.FromMilliseconds(50), limit.Token);
        }
    }
}
