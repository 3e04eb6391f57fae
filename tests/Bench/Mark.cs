namespace Gateway.Bench;

/// <summary>What the product has promised: a ratio to a peer that a phase reaches.</summary>
internal static class Mark
{
    public const string GlusterName = "gluster3";
    public const string GaneshaName = "ganesha";

    /// <summary>The product without a history, beside one with it.</summary>
    public const string PresentOnlyName = "no history";

    /// <summary>Least ratio to <paramref name="peer"/>, or null where nothing is promised.</summary>
    public static double? Of(string peer, Phase phase) => (peer, phase) switch
    {
        (GlusterName, Phase.Create or Phase.SmallWriteSync or Phase.Remove or Phase.Lookup) => 5,
        (GlusterName, Phase.SequentialWrite) => 1.3,
        (GlusterName, _) => 1,
        (GaneshaName, Phase.RandomWriteSync or Phase.Create or Phase.Remove) => 1.1,
        (GaneshaName, Phase.SmallWriteSync) => 1.3,
        (GaneshaName, Phase.SequentialRead or Phase.RandomRead or Phase.SmallRead) => 1.5,
        (GaneshaName, Phase.Lookup or Phase.GetAttr) => 1,
        (PresentOnlyName, _) => 0.9,
        _ => null,
    };
}
