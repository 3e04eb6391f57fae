using Gateway.Nfs.Exports;

namespace Gateway.Administration.Importing;

/// <summary>Reads <c>sec=</c> and <c>xprtsec=</c>. In exports(5) each client has its own, and here all have the same.</summary>
internal static class ImportedProtection
{
    private const string Narrowed = "its clients differ in sec= or xprtsec=: all of them get the strictest";

    /// <param name="options">Of one client.</param>
    /// <exception cref="ExportException">They cannot be kept.</exception>
    public static ExportProtection Read(string[] options)
    {
        // The options after each sec= apply only to its flavors.
        if (ValuesOf("sec").Distinct().DefaultIfEmpty("sys").ToList() is not [var flavors])
            throw new ExportException("it has several sec= options; here, all flavors have the same rights");

        return new(ExportProtection.ParseFlavors(flavors), ValuesOf("xprtsec").LastOrDefault("none").Split(':').Min(ReadTransport));

        IEnumerable<string> ValuesOf(string name) =>
            options.Select(option => option.Split('=', 2)).Where(parts => parts[0] == name).Select(parts => parts[^1]);
    }

    /// <summary>Narrows the export to what a further client may use too.</summary>
    public static void Add(ImportedItem item, ExportProtection added)
    {
        var known = item.Protection ?? added;
        item.Protection = new(known.Flavors.Intersect(added.Flavors), known.Tls > added.Tls ? known.Tls : added.Tls);
        if (item.Protection.Flavors.Count == 0) item.Refusal = "its clients have no sec= flavor in common; add an export for each flavor";
        else if (!known.Describe().SequenceEqual(added.Describe()) && !item.Notes.Contains(Narrowed)) item.Notes.Add(Narrowed);
    }

    private static ExportTls ReadTransport(string name) => name switch
    {
        "none" => ExportTls.Offered,
        "tls" => ExportTls.Required,
        "mtls" => ExportTls.Certificate,
        _ => throw new ExportException($"'{name}' is not one of none, tls, mtls"),
    };
}
