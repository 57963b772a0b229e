using Cairn.Security.Limits;

namespace Cairn.Admin.Live;

/// <summary>Tells the other nodes how much of the rate limits a node has used since its last report.</summary>
internal sealed record ConsumptionReport(string Node, Consumption[] Used);
