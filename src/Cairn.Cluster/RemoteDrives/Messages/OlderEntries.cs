using Cairn.Cluster.Transport;
using Cairn.Drives.Registers;

namespace Cairn.Cluster.RemoteDrives.Messages;

/// <summary>Removes the spare shards from the entries of a message if the peer's wire version lacks that field.</summary>
internal static class OlderEntries
{
    public static AcceptRequest For(this AcceptRequest request, byte version) =>
        version >= ProtocolRange.WithRecovery ? request : request with { Entry = Strip(request.Entry) };

    public static PrepareReply For(this PrepareReply reply, byte version) =>
        version >= ProtocolRange.WithRecovery ? reply : reply with { View = reply.View?.For(version) };

    public static RegisterView For(this RegisterView view, byte version) =>
        version >= ProtocolRange.WithRecovery ? view : view with { Entries = [.. view.Entries.Select(Strip)] };

    public static ListReply For(this ListReply reply, byte version) =>
        version >= ProtocolRange.WithRecovery ? reply : reply with { Rows = [.. reply.Rows.Select(Strip)] };

    private static ListRow Strip(ListRow row) => row with { Entries = [.. row.Entries.Select(Strip)] };

    private static RegisterEntry Strip(RegisterEntry entry) =>
        entry.SpareShards == 0 ? entry : entry with { SpareShards = 0 };
}
