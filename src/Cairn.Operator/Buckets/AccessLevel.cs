namespace Cairn.Operator.Buckets;

internal enum AccessLevel
{
    ReadOnly,
    WriteOnly,
    ReadWrite,
}
