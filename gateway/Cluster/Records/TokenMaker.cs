using System.Globalization;

namespace Gateway.Cluster.Records;

/// <summary>
/// Who has made a token. It is a part of the token's id, because older gateways refuse a record with another field. So it is also signed,
/// and cannot be lost: <c>RANDOM.TICKS.UID.THROUGH.NAME</c>.
/// </summary>
/// <param name="Name">As in the audit trail.</param>
/// <param name="Uid">Null unless the maker is a person.</param>
/// <param name="Through">For a user of the domain: the user or group that had the role. It counts until a controller answers.</param>
internal sealed record TokenMaker(string Name, DateTimeOffset At, uint? Uid = null, uint? Through = null)
{
    /// <summary>Null for a token of a version that did not record makers.</summary>
    public static TokenMaker? Of(string id) => id.Split('.', 5) is [_, var ticks, var uid, var through, var name]
        ? new(name, DateTimeOffset.MinValue.AddTicks(TicksOf(ticks)), NumberOf(uid), NumberOf(through))
        : null;

    /// <param name="random">Without a dot.</param>
    public string ToId(string random) => string.Create(CultureInfo.InvariantCulture, $"{random}.{At.UtcTicks}.{Uid}.{Through}.{Name}");

    // An id that was edited matches no token, but must not keep the others from being listed.
    private static long TicksOf(string text) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var ticks) ? Math.Min(ticks, DateTime.MaxValue.Ticks) : 0;

    private static uint? NumberOf(string text) => uint.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number : null;
}
