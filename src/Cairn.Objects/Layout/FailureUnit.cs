namespace Cairn.Objects.Layout;

/// <summary>What can fail in one piece, from the smallest to the largest.</summary>
public enum FailureUnit
{
    Nothing = 0,
    Drive,
    Node,
    Zone,
}
