namespace Cairn.Sql.Values;

/// <summary>A type in a plan. Only a DECIMAL has a precision and a scale.</summary>
internal readonly record struct PlanType(string Name, int Precision, int Scale)
{
    public bool IsInteger => Name is "INTEGER" or "UINTEGER" or [.., 'I', 'N', 'T'];

    public bool IsDecimal => Name == "DECIMAL";

    public bool IsTimestamp => Name is "TIMESTAMP" or "TIMESTAMP WITH TIME ZONE";
}
