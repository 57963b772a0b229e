namespace Cairn.Provisioning.Schema;

/// <summary>The types of values in a declaration.</summary>
internal enum FieldKind
{
    Text,
    Choice,
    Flag,
    Number,

    /// <summary>A number of bytes, with an optional unit.</summary>
    Size,
    Time,

    /// <summary>A set of names, whose order has no meaning.</summary>
    Names,
    Tags,
    Policy,
    Secret,

    /// <summary>A mapping with known fields.</summary>
    Group,
}
