using System.Globalization;
using Gateway.FileSystem.History;
using Gateway.Replication.Rows;
using Gateway.Replication.Rows.History;

namespace Gateway.FileSystem.Claims;

/// <summary>
/// The snapshot of a claim: a snapshot of the volume with the kind <see cref="SnapshotKind.Claim"/> and the name <c>NAME+CLAIM+SIZE</c>.
/// It has no row of its own, so one mutation creates or deletes it.
/// </summary>
/// <param name="SizeBytes">The size that the claim had. Quotas have no history.</param>
internal sealed record ClaimSnapshot(string Name, string Claim, long SizeBytes, Snapshot Stored)
{
    public static string StoredName(string name, string claim, long sizeBytes) => $"{name}+{claim}+{sizeBytes}";

    public static ClaimSnapshot? Find(IRowReader rows, string name) => List(rows).FirstOrDefault(one => one.Name == name);

    public static IEnumerable<ClaimSnapshot> List(IRowReader rows) =>
        from stored in Snapshot.ReadAll(rows)
        where stored.Kind == (byte)SnapshotKind.Claim
        let parts = stored.Name.Split('+')
        select new ClaimSnapshot(parts[0], parts[1], long.Parse(parts[2], CultureInfo.InvariantCulture), stored);
}
