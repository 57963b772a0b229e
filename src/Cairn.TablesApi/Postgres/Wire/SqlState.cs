namespace Cairn.TablesApi.Postgres.Wire;

/// <summary>The error codes that Cairn sends. They are listed in Appendix A of PostgreSQL's manual.</summary>
internal static class SqlState
{
    public const string Warning = "01000";
    public const string ProtocolViolation = "08P01";
    public const string NotSupported = "0A000";
    public const string DataException = "22000";
    public const string InvalidEncoding = "22021";
    public const string InvalidText = "22P02";
    public const string UniqueViolation = "23505";
    public const string ReadOnlyTransaction = "25006";
    public const string NoTransaction = "25P01";
    public const string FailedTransaction = "25P02";
    public const string UnknownStatement = "26000";
    public const string InvalidAuthorization = "28000";
    public const string InvalidPassword = "28P01";
    public const string UnknownPortal = "34000";
    public const string UnknownSavepoint = "3B001";
    public const string InvalidStatement = "42000";
    public const string InsufficientPrivilege = "42501";
    public const string SyntaxError = "42601";
    public const string UndefinedObject = "42704";
    public const string UndefinedTable = "42P01";
    public const string UndefinedParameter = "42P02";
    public const string DuplicatePortal = "42P03";
    public const string DuplicateStatement = "42P05";
    public const string DuplicateTable = "42P07";
    public const string IndeterminateType = "42P18";
    public const string InsufficientResources = "53000";
    public const string TooManyConnections = "53300";
    public const string LimitExceeded = "54000";
    public const string ObjectInUse = "55006";
    public const string Canceled = "57014";
    public const string Shutdown = "57P01";
    public const string SystemError = "58000";
    public const string InternalError = "XX000";
}
