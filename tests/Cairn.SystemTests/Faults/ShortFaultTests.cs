using Cairn.TestRunner;

namespace Cairn.SystemTests.Faults;

/// <summary>The cases of lost, damaged and full drives that every change must pass. The suite "soak" has all.</summary>
[StartFirst]
[Trait("suite", "system")]
public sealed class ShortFaultTests
{
    [Fact]
    public Task A_returned_drive_gets_what_it_missed() => new DriveLossTests().Returned_drive_gets_what_it_missed();

    [Fact]
    public Task A_damaged_shard_is_repaired() =>
        new BitRotTests().Flipped_bits_under_a_running_node_are_served_right_and_repaired("shards");

    [Fact]
    public Task A_damaged_index_is_rebuilt() =>
        new BitRotTests().Flipped_bits_found_at_the_start_are_served_right_and_repaired("*.sst");

    [Fact]
    public Task A_full_drive_is_healed_when_it_has_space_again() =>
        new FullDriveTests().Node_starts_beside_a_drive_without_a_free_byte_and_heals_it_when_there_is_room_again();

    [Fact]
    public Task A_full_store_without_a_free_inode_starts() =>
        new FullDriveTests().Store_without_a_free_inode_starts_and_can_be_emptied(hasReserveFiles: false);
}
