namespace Gateway.Administration.Api;

/// <summary>The meaning of each JSON field, from <c>OpenApiFields.tsv</c>. A test finds those that are missing there.</summary>
internal static class OpenApiFields
{
    public static IReadOnlyDictionary<string, string> Known { get; } = Read();

    public static string Describe(string schema, string field) =>
        Known.GetValueOrDefault($"{schema}.{field}") ?? Known.GetValueOrDefault(field, "");

    private static Dictionary<string, string> Read()
    {
        using var reader = new StreamReader(typeof(OpenApiFields).Assembly.GetManifestResourceStream("OpenApiFields.tsv")!);
        return reader.ReadToEnd().Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Where(line => line[0] != '#')
            .Select(line => line.Split('\t'))
            .ToDictionary(columns => columns[0], columns => columns[1]);
    }
}
