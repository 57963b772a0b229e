using Cairn.Primitives.Scheduling;

namespace Cairn.Objects.Engine.Quorum;

/// <summary>Classifies drive calls.</summary>
internal static class DriveCalls
{
    public const int KindCount = (int)DriveCall.BackgroundWrite + 1;

    public static bool IsWrite(this DriveCall call) =>
        call is DriveCall.Write or DriveCall.WriteShard or DriveCall.BackgroundWrite;

    public static bool IsBackground(this DriveCall call) =>
        call is DriveCall.BackgroundRead or DriveCall.BackgroundWrite;

    /// <summary>Returns the kind that a call has if the running code makes it, which may be background work.</summary>
    public static DriveCall InScope(this DriveCall call) => call switch
    {
        DriveCall.Read or DriveCall.ReadShard or DriveCall.List when BackgroundScope.IsActive =>
            DriveCall.BackgroundRead,
        DriveCall.WriteShard when BackgroundScope.IsActive => DriveCall.BackgroundWrite,
        _ => call,
    };

    public static DriveCall Of(DriveStep step) => step switch
    {
        DriveStep.ReadRecord => DriveCall.Read,
        DriveStep.HoldShards => DriveCall.List,
        DriveStep.ReadShard => DriveCall.ReadShard,
        DriveStep.WriteShard => DriveCall.WriteShard,
        _ => DriveCall.Write,
    };
}
