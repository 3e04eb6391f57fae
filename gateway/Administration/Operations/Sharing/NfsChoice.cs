using Gateway.Nfs.Exports;

namespace Gateway.Administration.Operations.Sharing;

/// <summary>One choice for the exports of all whole volumes: which other computers may mount them.</summary>
/// <param name="Clients">Addresses or networks, whose root is squashed. Empty for no other computer.</param>
internal sealed record NfsChoice(IReadOnlyList<string> Clients)
{
    /// <summary>The rules of the exports, which always admit the server itself.</summary>
    public ExportClientOptions[] ToClients() => [.. ExportClientText.Read("localhost,secure"), .. Clients.SelectMany(Read)];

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
            throw OperationException.Invalid(error.Message);
        }
    }
}

/// <param name="Clients">The other computers that may mount whole volumes.</param>
/// <param name="IsDefault">Nobody has chosen yet, so all private networks may mount as root.</param>
/// <param name="OtherExports">The exports that admit other computers by rules of their own.</param>
internal sealed record NfsReport(IReadOnlyList<string> Clients, bool IsDefault, IReadOnlyList<string> OtherExports)
{
    public static NfsReport Of(IReadOnlyList<ExportOptions> exports)
    {
        var remote = exports.Where(one => one.Clients.Any(client => !client.IsLocal())).ToLookup(NfsExposure.IsOfVolume);
        var clients = remote[true].SelectMany(one => one.Clients).Where(one => !one.IsLocal()).Select(one => one.Match);
        return new NfsReport([.. clients.Distinct()], exports.Any(one => one.IsDefault()), [.. remote[false].Select(one => one.Path)]);
    }
}
