using Gateway.Administration.Operations.Sharing;
using Gateway.Cluster.Records;
using Gateway.Replication.Control;
using Gateway.Settings;

namespace Gateway.Cli.Files;

/// <summary>Compares two whole lists of shares or exports, for a command that replaces one by the other.</summary>
internal static class SharingDifference
{
    /// <summary>One line for each restriction that an entry of both lists loses.</summary>
    /// <param name="key">Of the shares or of the exports.</param>
    /// <param name="before">Null if the control plane has no list; the gateways' own are not known here.</param>
    /// <param name="json">The new record; valid.</param>
    public static IReadOnlyList<string> Removed(string key, ControlValue? before, string json)
    {
        if (before is null) return [];

        var after = new ControlValue(0, json);
        try
        {
            return [.. key == ExportsRecord.Key ? OfExports(before, after) : OfShares(before, after)];
        }
        catch (StartException error)
        {
            // Replacing the record is how it is repaired, so continue.
            return [$"any restrictions of the previous record, which is unreadable ({error.Message})"];
        }
    }

    /// <summary>One line for each export of a valid record that undoes the protection of another.</summary>
    public static IEnumerable<string> Bypasses(string key, string json)
    {
        var exports = key == ExportsRecord.Key ? SharingRecords.ReadExports(new ControlValue(0, json)) : [];
        return exports.SelectMany(export => SharingReview.Bypasses(export, exports)).Distinct();
    }

    private static IEnumerable<string> OfExports(ControlValue before, ControlValue after)
    {
        var earlier = SharingRecords.ReadExports(before);
        return
            from export in SharingRecords.ReadExports(after)
            from restriction in SharingReview.Of(earlier.FirstOrDefault(old => old.IsAt(export.Path)), export, []).Removed
            select $"{restriction} (export {export.Path})";
    }

    private static IEnumerable<string> OfShares(ControlValue before, ControlValue after)
    {
        var earlier = SharingRecords.ReadShares(before);
        return
            from share in SharingRecords.ReadShares(after)
            from restriction in SharingReview.Of(earlier.FirstOrDefault(old => old.IsNamed(share.Name)), share, []).Removed
            select $"{restriction} (share {share.Name})";
    }
}
