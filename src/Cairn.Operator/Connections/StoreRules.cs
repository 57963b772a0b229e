namespace Cairn.Operator.Connections;

/// <summary>The fields in which the owner of a Store or an ExternalStore says what namespaces may do.</summary>
internal sealed record StoreRules(AccessRule[]? Access = null, ServiceAccountOptions? ServiceAccounts = null);
