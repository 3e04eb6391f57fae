namespace Gateway.Bench;

/// <summary>Quantiles of measured values.</summary>
internal static class Quantile
{
    public static double Median(IEnumerable<double> values) => Of(values, 0.5);

    /// <summary>Interpolates between the two nearest values. 0 if there are none.</summary>
    public static double Of(IEnumerable<double> values, double share)
    {
        var sorted = values.Order().ToList();
        var at = share * (sorted.Count - 1);
        return sorted.Count == 0 ? 0 : double.Lerp(sorted[(int)at], sorted[(int)Math.Ceiling(at)], at % 1);
    }
}
