using Cairn.Objects.Engine.Commit;

namespace Cairn.Objects.Healing;

/// <summary>The result of examining a slot.</summary>
/// <param name="Kind">Why the slot cannot be read. It is null if the slot is readable or empty.</param>
/// <param name="Value">The slot's value. It is null if the slot is empty, or if its value is unknown.</param>
internal readonly record struct LossFinding(LossKind? Kind, RegisterValue? Value);
