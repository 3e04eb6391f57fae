using Gateway.FileSystem.History;
using Gateway.Tests.Model.Rules;

namespace Gateway.Tests.Model.Steps;

/// <summary>Lets time pass, and sets the clock wrong and right again.</summary>
internal sealed class ClockSteps(World world, ExportSteps exports)
{
    private const int Hour = 3600;
    private const int AheadSeconds = 30 * 24 * Hour;

    /// <summary>Less than the window of the history, so that no time is forgotten for its age.</summary>
    private int _quietHoursLeft = 6 * 24;

    /// <summary>The right time when the clock was set ahead; null while it is right.</summary>
    private long? _wrongSince;

    /// <summary>When the clock was last set right.</summary>
    private long _correctedAt = long.MaxValue;

    /// <summary>A time shows everything that was answered before it.</summary>
    public void Tick()
    {
        var second = world.Clock.Second + 1;
        world.Clock.Set(second);
        world.Past.Add(new HistoryTree(TimeName.Format(second), second, world.Present));
        world.Report.Step($"it is {TimeName.Format(second)}");
    }

    public void BeQuiet()
    {
        var hours = Math.Min(_quietHoursLeft, world.Random.Next(2, 15));
        _quietHoursLeft -= hours;
        world.Report.Step($"nothing happens for {hours} hours");
        world.Clock.Pass(hours * Hour);
        Reconnect();
        Tick();
    }

    public void Jump()
    {
        if (_wrongSince is { } since)
        {
            world.Report.Step("the clock is set right");
            world.Clock.Set(world.Clock.Second - AheadSeconds + 1);
            world.Past.RemoveAll(past => past.Second > since);
            (_wrongSince, _correctedAt) = (null, world.Clock.Second);
        }
        else
        {
            world.Report.Step("the clock is set a month ahead");
            _wrongSince = world.Clock.Second;

            // Back and ahead again looks the same as a clock that was behind for a while, so the times between are not specified.
            world.Past.RemoveAll(past => past.Second >= _correctedAt);
            world.Clock.Set(world.Clock.Second + AheadSeconds);
        }

        Reconnect();
    }

    private void Reconnect()
    {
        world.Gateway.Connect();
        exports.Connect();
    }
}
