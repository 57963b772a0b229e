namespace Cairn.Objects.Engine.Commit;

/// <summary>The decision that a read-modify-write makes after it has seen the certain state of the register.</summary>
/// <param name="Error">If not None, the mutation stops and returns this error.</param>
/// <param name="Draft">
/// The value to write. If it is null and Error is None, the mutation succeeds without a write.
/// </param>
internal readonly record struct MutationDecision(ObjectError Error, RegisterDraft? Draft)
{
    public static MutationDecision Stop(ObjectError error) => new(error, null);

    public static MutationDecision Accept(RegisterDraft draft) => new(ObjectError.None, draft);

    public static MutationDecision Nothing => new(ObjectError.None, null);
}
