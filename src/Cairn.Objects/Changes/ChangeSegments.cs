using System.Globalization;
using System.Text;
using Cairn.Cluster.Transport;
using Cairn.Drives.Registers;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Records;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Changes;

/// <summary>The pieces that the change log consists of: registers in a space of their own, named by rising numbers.</summary>
/// <remarks>Invariants: a segment never changes. From the first that was not trimmed to the last none is missing.</remarks>
internal sealed class ChangeSegments(StoreEngine engine, VersionRequirement requirement)
{
    private const int RemovedAtOnce = 16;

    /// <returns>PreconditionFailed when the number is taken; or as all writes.</returns>
    public async ValueTask<ObjectError> CreateAsync(
        long number, IReadOnlyList<ChangeNote> changes, CancellationToken cancellationToken)
    {
        byte[] body = ChangeSegmentCodec.Encode(changes);
        body = requirement.IsMet(ProtocolRange.WithPackedSegments) ? ChangeSegmentCodec.Pack(body) : body;
        return (await engine.Quorum.MutateAsync(
            KeyOf(number),
            VersionId.Null,
            state => state.Slot is null
                ? MutationDecision.Accept(new RegisterDraft { Slot = VersionId.Null, Body = body })
                : MutationDecision.Stop(ObjectError.PreconditionFailed),
            cancellationToken)).Error;
    }

    /// <returns>NoSuchDocument where there is none of this number; or ReadQuorumLost.</returns>
    public async ValueTask<ObjectResult<IReadOnlyList<ChangeNote>>> ReadAsync(long number, CancellationToken cancellationToken)
    {
        ObjectResult<ResolvedRegister> read = await engine.Quorum.ReadAsync(
            KeyOf(number), VersionId.Null, withInline: false, cancellationToken);
        return !read.IsOk ? read.Error
            : read.Value.Slot is { } value
                ? new ObjectResult<IReadOnlyList<ChangeNote>>(ObjectError.None, ChangeSegmentCodec.Decode(value.Body.Span))
                : ObjectError.NoSuchDocument;
    }

    /// <summary>The number of the last segment.</summary>
    /// <remarks>It may be too low when segments are trimmed meanwhile: then it is not above what is trimmed afterwards.</remarks>
    /// <param name="before">A segment that is there, or the last that was trimmed.</param>
    /// <param name="cancellationToken">There is no answer.</param>
    /// <returns>The number, or the one before when no other is there; or ReadQuorumLost.</returns>
    public async ValueTask<ObjectResult<long>> FindEndAsync(long before, CancellationToken cancellationToken)
    {
        long there = before;
        long step = 1;
        bool isPast = false;
        while (step > 0)
        {
            ObjectResult<IReadOnlyList<ChangeNote>> read = await ReadAsync(there + step, cancellationToken);
            if (!read.IsOk && read.Error != ObjectError.NoSuchDocument)
            {
                return read.Error;
            }

            there += read.IsOk ? step : 0;
            isPast |= !read.IsOk;
            step = isPast ? step / 2 : step * 2;
        }

        return there;
    }

    /// <summary>Removes segments that were trimmed before, all of them if they are there.</summary>
    /// <param name="first">Their first number.</param>
    /// <param name="count">How many there may be.</param>
    /// <param name="cancellationToken">Some are left.</param>
    /// <returns>None, or why some may be left.</returns>
    public async ValueTask<ObjectError> RemoveAsync(long first, int count, CancellationToken cancellationToken)
    {
        for (int done = 0; done < count; done += RemovedAtOnce)
        {
            ObjectResult<RegisterValue?>[] removed = await Task.WhenAll(
                Enumerable.Range(done, Math.Min(RemovedAtOnce, count - done))
                    .Select(index => RemoveAsync(first + index, cancellationToken).AsTask()));
            if (removed.FirstOrDefault(one => one.Error != ObjectError.None) is { Error: not ObjectError.None } failed)
            {
                return failed.Error;
            }
        }

        return ObjectError.None;
    }

    private ValueTask<ObjectResult<RegisterValue?>> RemoveAsync(long number, CancellationToken cancellationToken) =>
        engine.Quorum.MutateAsync(
            KeyOf(number),
            VersionId.Null,
            static state => state.Slot is null
                ? MutationDecision.Nothing
                : MutationDecision.Accept(new RegisterDraft { Slot = VersionId.Null, IsRemoval = true }),
            cancellationToken);

    private static RegisterKey KeyOf(long number) => RegisterKey.Of(
        RegisterSpace.Changes, default, Encoding.ASCII.GetBytes(number.ToString("x16", CultureInfo.InvariantCulture)));
}
