namespace Cairn.Provisioning.Planning;

/// <summary>What a change does to its item.</summary>
public enum ChangeKind
{
    Create,
    Update,
    Remove,
}
