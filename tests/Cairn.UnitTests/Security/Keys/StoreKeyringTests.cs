using Cairn.Objects.Engine;
using Cairn.Primitives.Scheduling;
using Cairn.Security.Keys;
using Cairn.TestSupport.Simulation;
using Xunit;

namespace Cairn.UnitTests.Security.Keys;

public sealed class StoreKeyringTests
{
    [Fact]
    public async Task The_store_key_is_derived_without_the_low_priority_threads()
    {
        StoreEnvironment environment = new(TimeProvider.System, new SimEntropy(new SimRandom(1)), new StarvedWork());
        CancellationToken cancel = TestContext.Current.CancellationToken;

        (StoreKeyRecord record, _) = await new StoreKeyring("password", null, environment).CreateAsync(cancel);

        Assert.NotNull(await new StoreKeyring("password", null, environment).OpenAsync(record, cancel));
    }

    private sealed class StarvedWork : IWorkScheduler
    {
        public Task RunAsync(Action work) => throw new InvalidOperationException("The work would run at a low priority.");

        public void Start(Func<Task> work) => _ = Task.Run(work);
    }
}
