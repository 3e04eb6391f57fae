namespace Gateway.Tests.Model;

/// <summary>The random choices of a run.</summary>
internal static class Dice
{
    /// <summary>Those of <c>MODEL_SEEDS</c>, or else the usual ones.</summary>
    public static IEnumerable<int> ReadSeeds(string usual) => (Environment.GetEnvironmentVariable("MODEL_SEEDS") ?? usual).Split(',')
        .Select(range => range.Split('-').Select(int.Parse).ToList())
        .SelectMany(range => Enumerable.Range(range[0], range[^1] - range[0] + 1));

    public static bool Chance(this Random random, int percent) => random.Next(100) < percent;

    /// <summary>Null if there is nothing to choose from.</summary>
    public static T? Pick<T>(this Random random, IEnumerable<T> choices)
        where T : class => choices.ToList() is { Count: > 0 } list ? list[random.Next(list.Count)] : null;

    /// <summary>Mostly one of the preferred choices, if there are any.</summary>
    public static T? Pick<T>(this Random random, IEnumerable<T> choices, Func<T, bool> isPreferred, int percent = 75)
        where T : class
    {
        var list = choices.ToList();
        return (random.Chance(percent) ? random.Pick(list.Where(isPreferred)) : null) ?? random.Pick(list);
    }

    public static uint Mode(this Random random, bool isDirectory)
    {
        // The owner keeps all rights, because NFS lets an owner read and write whatever the mode says.
        string[] modes = isDirectory ? ["777", "777", "777", "770", "755", "750", "711", "700"] : ["666", "644", "660", "640", "600"];
        return Convert.ToUInt32(random.Pick(modes), 8);
    }
}
