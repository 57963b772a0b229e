using Cairn.Objects;
using Cairn.Objects.Sites;
using Cairn.Objects.Sites.Intents;
using Cairn.Primitives.Ids;

namespace Cairn.TestSupport.Simulation.Sites;

/// <summary>Leaves out the step of a quorum write that a mutation names.</summary>
internal sealed class CarelessGuard(IWriteGuard inner, SiteMutation mutation) : IWriteGuard
{
    public async ValueTask<ObjectResult<IWriteVoters?>> AdmitAsync(SlotName name, CancellationToken cancellationToken)
    {
        ObjectResult<IWriteVoters?> admitted = await inner.AdmitAsync(name, cancellationToken);
        return admitted.Value is null ? admitted : admitted with { Value = new Voters(admitted.Value, mutation) };
    }

    private sealed class Voters(IWriteVoters inner, SiteMutation mutation) : IWriteVoters
    {
        private bool Proposes => mutation == SiteMutation.BlindVotes;

        public async ValueTask<ObjectResult<Ballot>> ProposeAsync(WriteIntent intent) =>
            Proposes ? await inner.ProposeAsync(intent with { Basis = null }) : Ballot.At(DateTimeOffset.MaxValue);

        public async ValueTask<bool> WithdrawAsync() => !Proposes || await inner.WithdrawAsync();

        public async ValueTask<bool> ConfirmAsync(VersionId slot) => mutation == SiteMutation.EarlyAnswer || await inner.ConfirmAsync(slot);
    }
}
