using Gateway.Replication.Rows;
using Gateway.Replication.Rows.History;
using Gateway.Replication.Store;
using Gateway.Replication.Store.History;

namespace Gateway.Replication.Owner.Upkeep;

/// <summary>Says how much of the history must go because the nodes are nearly full.</summary>
/// <remarks>
/// It counts bytes and moments, not time. Between two moments there may be a quiet night, which a step of some part of the window would
/// never cross.
/// </remarks>
/// <param name="Space">As the nodes have reported it.</param>
/// <param name="WantedBytes">What a change waits for; 0 if none waits.</param>
/// <param name="ComingBytes">Given up already, and not reported yet.</param>
internal readonly record struct Shortage(StoreSpace Space, long WantedBytes, long ComingBytes)
{
    /// <summary>So much of the history goes at a time while no writer waits: the disks may be full only for a minute.</summary>
    private const int Share = 16;

    /// <summary>So many of the moments go at a time while a change waits, if the content of files is not enough.</summary>
    private const int ShareWhileWanted = 4;

    public bool Exists => Space.IsNearlyFull || Space.AvailableBytes < WantedBytes;

    /// <summary>The number of the moment that is to be the floor after this step; 0 if nothing needs to go.</summary>
    /// <param name="rows">The present rows.</param>
    /// <param name="history">Their row of the history.</param>
    /// <param name="historyBytes">The content that only the window needs.</param>
    public uint FindFloor(IRowReader rows, HistoryRow history, long historyBytes)
    {
        var lacking = Space.LowBytes + WantedBytes - Space.AvailableBytes - ComingBytes;
        if (!Exists || lacking <= 0) return 0;

        var isWanted = WantedBytes > 0;
        var floor = DeadSlice.FindFloorFreeing(rows, isWanted ? lacking : Math.Min(lacking, historyBytes / Share + 1));
        if (historyBytes >= lacking) return floor;

        // Old values of rows take space too.
        var moments = Moment.FindPresent(rows).Number - history.Floor;
        var given = Math.Min(moments, Math.Max(1, moments / (uint)(isWanted ? ShareWhileWanted : Share)));
        return Math.Max(floor, history.Floor + given);
    }
}
