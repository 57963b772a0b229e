using System.Globalization;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Kubernetes;

/// <summary>Applies, deletes and orphans resources in random order, while the operator is killed repeatedly.</summary>
/// <remarks>
/// Each seed has a namespace, and all seeds share the control plane and the store. A seed fixes the order of its
/// steps, but not how they interleave with the operator's. CAIRN_OPERATOR_SEED runs a single seed.
/// </remarks>
[Trait("suite", "interop")]
[Collection(AloneGroup.Name)]
public sealed class RandomOrderTests
{
    private const int Seeds = 50;
    private const int Rounds = 3;

    // A shorter lease would expire on a busy machine.
    private const int LeaseSeconds = 60;

    [Fact]
    public async Task The_store_converges_to_the_resources()
    {
        await using SharedStore store = new();
        await store.StartAsync(["storage"], isRestricted: false);
        await store.RestartOperatorAsync(leaseSeconds: LeaseSeconds);
        IEnumerable<int> seeds = Environment.GetEnvironmentVariable("CAIRN_OPERATOR_SEED") is { } one
            ? [int.Parse(one, CultureInfo.InvariantCulture)]
            : Enumerable.Range(1, Seeds);
        RandomTenant[] tenants = [.. seeds.Select(seed => new RandomTenant(store, seed))];

        await ForAllAsync(tenant => tenant.ApplyAllAsync());
        await ForAllAsync(tenant => tenant.VerifyAsync());
        for (int round = 0; round < Rounds; round++)
        {
            await ForAllAsync(tenant => tenant.StepAsync());
            await store.RestartOperatorAsync(
                () => ForAllAsync(tenant => tenant.StepAsync()), leaseSeconds: LeaseSeconds);
            await ForAllAsync(tenant => tenant.StepAsync());
        }

        await ForAllAsync(tenant => tenant.VerifyAsync());
        await ForAllAsync(tenant => tenant.ApplyAllAsync());
        await ForAllAsync(tenant => tenant.VerifyAsync());

        Task ForAllAsync(Func<RandomTenant, Task> action) => Task.WhenAll(tenants.Select(action));
    }
}
