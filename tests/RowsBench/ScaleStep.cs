using System.Globalization;

namespace Gateway.RowsBench;

/// <summary>The steps of <c>tests/Bench/scale.sh</c>.</summary>
internal static class ScaleStep
{
    public static async Task<int> RunAsync(string[] step)
    {
        switch (step[0])
        {
            case "hollow": HollowSegments.Write(step[1], segments: Number(2), stride: Number(3)); break;
            case "start": await NodeStart.RunAsync(step[1]); break;
            case "refill": await NodeRefill.RunAsync(step[1], slices: Number(2)); break;
            case "rebuild": await NodeRefill.RebuildAsync(step[1], slices: Number(2)); break;
            case "generate": GeneratedFiles.Write(step[1], files: Number(2)); break;
            case "change": ScatteredChanges.Run(port: Number(1), files: Number(2)); break;
            case "generations": await Generations.RunAsync(step[1], files: Number(2)); break;
            case "small": await SmallContent.WriteAsync(port: Number(1), files: Number(2)); break;
            case "read": AgedRead.Run(port: Number(1)); break;
            default: return 2;
        }

        return 0;

        int Number(int at) => int.Parse(step[at], CultureInfo.InvariantCulture);
    }
}
