namespace Cairn.Tables.Log;

public sealed class LogObject;
