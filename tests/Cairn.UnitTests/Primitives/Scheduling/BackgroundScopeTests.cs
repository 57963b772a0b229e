using Cairn.Primitives.Scheduling;
using Xunit;

namespace Cairn.UnitTests.Primitives.Scheduling;

public sealed class BackgroundScopeTests
{
    [Fact]
    public async Task Work_that_outlives_its_scope_is_not_background_work()
    {
        TaskCompletionSource ended = new();
        Task<int> loop;
        using (BackgroundScope.Begin(20))
        {
            Assert.Equal(20, await ReadShareAsync(Task.CompletedTask));
            loop = ReadShareAsync(ended.Task);
        }

        ended.SetResult();

        Assert.Equal(0, await loop);
    }

    [Fact]
    public void A_suspended_scope_resumes()
    {
        using BackgroundScope scope = BackgroundScope.Begin(20);
        using (BackgroundScope.Suspend())
        {
            Assert.False(BackgroundScope.IsActive);
        }

        Assert.Equal(20, BackgroundScope.CurrentShare);
    }

    private static async Task<int> ReadShareAsync(Task first)
    {
        await first;
        await Task.Yield();
        return BackgroundScope.CurrentShare;
    }
}
