namespace Cairn.Objects.Formation;

/// <summary>The parity that an operator wants for a storage class.</summary>
/// <param name="Name">What the nodes call the setting among each other.</param>
/// <param name="Key">What messages for the operator call it.</param>
/// <param name="Parity">Null: by the number of drives.</param>
public sealed record StorageClassWish(string Name, string Key, int? Parity)
{
    /// <summary>The names of the settings of all storage classes begin with this.</summary>
    internal const string NamePrefix = "CAIRN_STORAGE_CLASS_";
}
