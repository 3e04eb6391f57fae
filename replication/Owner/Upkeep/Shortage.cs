using Gateway.Replication.Rows;
using Gateway.Replication.Rows.History;
using Gateway.Replication.Store;
using Gateway.Replication.Store.History;

namespace Gateway.Replication.Owner.Upkeep;

/// <summary>Says how much of the history must go because the nodes are nearly full. It goes only if that frees what is short.</summary>
/// <remarks>
/// It counts bytes and moments, not time. Between two moments there may be a quiet night, which a step of some part of the window would
/// never cross.
/// </remarks>
/// <param name="Space">As the nodes have reported it.</param>
/// <param name="HistoryBytes">The content of the window that gives way to any writer.</param>
/// <param name="WantedBytes">What a change waits for; 0 if none waits.</param>
/// <param name="ComingBytes">Given up already, and not reported yet.</param>
internal readonly record struct Shortage(ContentSpace Space, long HistoryBytes, long WantedBytes, long ComingBytes)
{
    /// <summary>So much of the history goes at a time while no writer waits: the disks may be full only for a minute.</summary>
    private const int Share = 16;

    /// <summary>So many of the moments go at a time while a change waits, if the content of files is not enough.</summary>
    private const int ShareWhileWanted = 4;

    /// <summary>While a node is away, the space may be short only until it is back. So only a change that waits counts then.</summary>
    public bool Exists => IsLow && CanHelp && (IsWanted || !Space.IsPartial);

    /// <summary>How much more could be written without the history.</summary>
    public long GainBytes =>
        (Space with { AvailableBytes = Space.AvailableBytes + HistoryBytes + ComingBytes }).UsableBytes - Space.UsableBytes;

    /// <summary>How much content is to go in this step.</summary>
    public long StepBytes => !Exists ? 0 : Math.Max(0, IsWanted ? LackingBytes : Math.Min(LackingBytes, HistoryBytes / Share + 1));

    /// <summary>How much of its author's scratch files must go for the change that waits, after all other history.</summary>
    public long ScratchBytes =>
        IsWanted && WantedBytes - Space.AvailableBytes - ComingBytes - HistoryBytes is > 0 and var missing ? missing + MarginBytes / 2 : 0;

    private long LackingBytes => MarginBytes + (IsWanted ? WantedBytes : 0) - Space.AvailableBytes - ComingBytes;

    private long MarginBytes => Space.OnDataNodes.LowBytes / (Space.IsPartial ? Share : 1);

    private bool IsWanted => WantedBytes > 0 && WantedBytes <= Space.LimitBytes;

    private bool IsLow => Space.OnDataNodes.IsNearlyFull || IsWanted && Space.AvailableBytes < WantedBytes;

    /// <summary>False if a node would still be owed more than fits on it, or lack some of its reserve.</summary>
    private bool CanHelp => Space.AvailableBytes + HistoryBytes + ComingBytes >= 0;

    /// <summary>False if a change that finds no space need not wait for the history.</summary>
    /// <param name="mayCome">Space that was given up is on its way.</param>
    public bool CanGive(bool mayCome) => !IsLow || mayCome || CanHelp && HistoryBytes >= FreedSpace.UsefulBytes;

    /// <summary>The number of the moment that is to be the floor after this step; 0 if nothing needs to go.</summary>
    /// <param name="rows">The present rows.</param>
    /// <param name="history">Their row of the history.</param>
    /// <param name="floorMax">Later moments are protected.</param>
    public uint FindFloor(IRowReader rows, HistoryRow history, uint floorMax)
    {
        if (StepBytes == 0) return 0;

        var floor = DeadSlice.FindFloorFreeing(rows, StepBytes, floorMax);
        if (HistoryBytes >= LackingBytes) return floor;

        // Old values of rows take space too.
        var moments = Moment.FindPresent(rows).Number - history.Floor;
        var given = Math.Min(moments, Math.Max(1, moments / (uint)(IsWanted ? ShareWhileWanted : Share)));
        return Math.Max(floor, Math.Min(floorMax, history.Floor + given));
    }
}
