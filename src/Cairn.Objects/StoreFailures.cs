namespace Cairn.Objects;

/// <summary>Describes why the drives did not serve a call, for results that are sentences and not errors.</summary>
internal static class StoreFailures
{
    /// <summary>Returns the cause and the remedy.</summary>
    public static string Describe(ObjectError error) => error == ObjectError.StorageFull
        ? "The drives are full. Free some space or add drives, and try again."
        : "Too few drives are responding. Bring them back or replace them, and try again.";
}
