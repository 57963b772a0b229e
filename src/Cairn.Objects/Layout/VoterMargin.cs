namespace Cairn.Objects.Layout;

/// <summary>Computes which failures leave a majority of the voters, without which no node can start.</summary>
/// <remarks>
/// Invariants: the result is never too large. While the voters change, both sets must keep a majority. A node needs
/// more than half of its drives to vote. Nodes without a zone count as one zone.
/// </remarks>
internal static class VoterMargin
{
    /// <param name="layout">Names the voters.</param>
    /// <param name="isUp">Whether a node is known to run.</param>
    /// <param name="isWritable">Whether the drive with this number takes writes. By default, all drives do.</param>
    /// <returns>Null if the voters have no majority now.</returns>
    public static Margin? Compute(StoreLayout layout, Func<string, bool> isUp, Func<int, bool>? isWritable = null)
    {
        Margin? margin = ComputeFor(layout.Voters);
        return layout.FormerVoters.Count == 0 ? margin : Margin.Min(margin, ComputeFor(layout.FormerVoters));

        Margin? ComputeFor(IReadOnlyList<string> voters)
        {
            string[] voting = [.. voters.Where(voter => isUp(voter) && CountDrivesToLose(voter) > 0)];
            int spare = voting.Length - ((voters.Count / 2) + 1);
            if (spare < 0)
            {
                return null;
            }

            // The worst failure takes the nodes with the fewest drives, or the zones with the most voters.
            int drives = voting.Select(CountDrivesToLose).Order().Take(spare + 1).Sum() - 1;
            int[] sizes = [.. voting.CountBy(layout.ZoneOf).Select(zone => zone.Value).OrderDescending()];
            int zones = Enumerable.Range(1, sizes.Length).Count(count => sizes[..count].Sum() <= spare);
            return new Margin(drives, spare, zones);
        }

        // A drained node still votes for a moment, on drives whose state is unknown.
        int CountDrivesToLose(string node)
        {
            int[] own =
            [
                .. Enumerable.Range(0, layout.Drives.Count).Where(
                    number => layout.Drives[number].Node == node && layout.Drives[number].Duty != LayoutDuty.Left),
            ];
            return own.Length == 0 ? 1 : own.Count(number => isWritable?.Invoke(number) ?? true) - (own.Length / 2);
        }
    }
}
