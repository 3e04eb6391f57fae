using System.Globalization;

namespace Gateway.RowsBench;

/// <summary>The steps of <c>tests/Bench/scale.sh</c>.</summary>
internal static class ScaleStep
{
    public static async Task<int> RunAsync(string[] step)
    {
        if (step is ["hollow", _, _, _]) HollowSegments.Write(step[1], segments: Number(2), stride: Number(3));
        else if (step is ["start", _]) await NodeStart.RunAsync(step[1]);
        else if (step is ["refill", _, _]) await NodeRefill.RunAsync(step[1], slices: Number(2));
        else if (step is ["generate", _, _]) GeneratedFiles.Write(step[1], files: Number(2));
        else if (step is ["change", _, _]) ScatteredChanges.Run(port: Number(1), files: Number(2));
        else if (step is ["generations", _, _]) await Generations.RunAsync(step[1], files: Number(2));
        else return 2;
        return 0;

        int Number(int at) => int.Parse(step[at], CultureInfo.InvariantCulture);
    }
}
