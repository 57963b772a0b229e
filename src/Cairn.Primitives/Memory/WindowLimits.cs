namespace Cairn.Primitives.Memory;

/// <summary>The sizes of a <see cref="TransferWindow"/>.</summary>
/// <param name="ReservedBytes">The part for which the request has reserved memory. It is always available.</param>
/// <param name="InitialBytes">The size on a long link before anything has been measured.</param>
/// <param name="MaxBytes">The largest size.</param>
public readonly record struct WindowLimits(int ReservedBytes, int InitialBytes, int MaxBytes);
