namespace Cairn.Objects.Engine.Commit;

/// <summary>The certain state of a register, limited to the parts that the caller requested.</summary>
/// <param name="Current">The newest live version, or null.</param>
/// <param name="Slot">The live value of the requested slot, or null.</param>
internal sealed record ResolvedRegister(RegisterValue? Current, RegisterValue? Slot)
{
    /// <summary>The requested slot has a later proposal that was not chosen. Its writer may still complete it.</summary>
    public bool IsContested { get; init; }
}
