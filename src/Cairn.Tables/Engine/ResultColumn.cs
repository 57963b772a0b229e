namespace Cairn.Tables.Engine;

public sealed record ResultColumn(string Name, string Type);
