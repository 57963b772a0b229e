using Cairn.Cluster.Questions;
using Cairn.Cluster.Transport;

namespace Cairn.Cluster.Measurement;

/// <summary>The topics that measure links. See: docs/formats/wire.md.</summary>
internal static class LinkTopics
{
    /// <summary>The receiver discards the request, and sends an empty response.</summary>
    public const string Discard = "link-discard";

    public static JsonTopic<ReservationQuestion, ReservationAnswer> Reserve { get; } =
        new("link-reserve", () => (LinkJson.Default.ReservationQuestion, LinkJson.Default.ReservationAnswer));

    public static JsonTopic<LinkQuestion, LinkSample> Measure { get; } =
        new("link-measure", () => (LinkJson.Default.LinkQuestion, LinkJson.Default.LinkSample));

    /// <summary>Returns the reason why these topics cannot be sent over a link, or null if they can.</summary>
    public static string? FindProblem(NodeLink? link) => link switch
    {
        { Peer.Versions.Newest: >= ProtocolRange.WithIntegrity } => null,
        { Peer: not null } or { IsPeerUnsupported: true } => LinkProblems.Older,
        _ => LinkProblems.Unreachable,
    };
}
