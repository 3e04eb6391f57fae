using Gateway.Cluster.Reports;

namespace Gateway.Administration.Operations.History;

/// <summary>A change of the snapshot schedule. Null keeps a count.</summary>
internal sealed record ScheduleChange(ushort? Hourly = null, ushort? Daily = null, ushort? Weekly = null, ushort? Monthly = null)
{
    public ScheduleReport ApplyTo(ScheduleReport kept) =>
        new(Hourly ?? kept.Hourly, Daily ?? kept.Daily, Weekly ?? kept.Weekly, Monthly ?? kept.Monthly);
}
