using Gateway.Nfs.Exports;
using Gateway.Operations;

namespace Gateway.Api.Resources;

/// <summary>One choice for the exports of all whole volumes: which other computers may mount them.</summary>
internal static class NfsSetting
{
    private static readonly ExportClientOptions[] Local = [.. ExportClientText.Read("localhost,secure")];

    public static async Task<NfsReport> ShowAsync(ApiCall call) => Describe(await ExportChanges.List.ListAsync(call));

    public static async Task<NfsReport> SetAsync(ApiCall call, NfsChoice choice)
    {
        ExportClientOptions[] clients = [.. Local, .. choice.Clients.SelectMany(Read)];
        call.Subject = choice.Clients.Count == 0 ? "off" : string.Join(',', clients.Skip(Local.Length).Select(client => client.Match));
        var all = await ExportChanges.List.ChangeAllAsync(call, one => NfsExposure.IsOfVolume(one) ? one with { Clients = clients } : one);
        if (!all.Exists(NfsExposure.IsOfVolume) && choice.Clients.Count > 0)
            throw OperationException.Conflict("no volume is exported as a whole", "see nasgate export list and nasgate export set");

        // A caller may open the gateway to the network next.
        await SharingWait.UntilAsync(
            call, options => options.Exports.Where(NfsExposure.IsOfVolume).All(one => one.Clients.SequenceEqual(clients)));
        return Describe(all);
    }

    private static IEnumerable<ExportClientOptions> Read(string text)
    {
        try
        {
            if (string.IsNullOrWhiteSpace(text) || text.AsSpan().ContainsAny(",( "))
                throw new ExportException($"'{text}' is not one address");
            return ExportClientText.Read(text).Select(client => client with { Squash = Squash.Root, PrivilegedPortsOnly = true }).ToList();
        }
        catch (ExportException error)
        {
            throw ApiException.Invalid(error.Message);
        }
    }

    private static NfsReport Describe(IReadOnlyList<ExportOptions> exports)
    {
        var remote = exports.Where(one => one.Clients.Any(client => !client.IsLocal())).ToLookup(NfsExposure.IsOfVolume);
        var clients = remote[true].SelectMany(one => one.Clients).Where(one => !one.IsLocal()).Select(one => one.Match);
        return new NfsReport([.. clients.Distinct()], exports.Any(one => one.IsDefault()), [.. remote[false].Select(one => one.Path)]);
    }
}

/// <param name="Clients">Addresses or networks; empty for no other computer. Their root is squashed.</param>
internal sealed record NfsChoice(IReadOnlyList<string> Clients);

/// <param name="IsDefault">Nobody has chosen yet, so all private networks may mount as root.</param>
/// <param name="OtherExports">Those that admit other computers by rules of their own.</param>
internal sealed record NfsReport(IReadOnlyList<string> Clients, bool IsDefault, IReadOnlyList<string> OtherExports);
