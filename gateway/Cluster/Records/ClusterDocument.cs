using System.Text.Json;
using System.Text.Json.Nodes;
using Gateway.Replication.Control;
using Gateway.Settings;

namespace Gateway.Cluster.Records;

/// <summary>
/// The persistent values of a control plane as one JSON text, to move them or to back them up. It leaves out presences, which disappear
/// when their process ends, and versions, which each control plane counts for itself.
/// </summary>
internal sealed record ClusterDocument(Guid Cluster, IReadOnlyDictionary<string, JsonNode> Values)
{
    private const int FormatNow = 1;

    /// <summary>More than any cluster needs, because etcd itself stays below two gigabytes.</summary>
    private const int CharactersMax = 64 << 20;

    private static readonly JsonSerializerOptions Readable = new() { WriteIndented = true };

    public static ClusterDocument Of(Guid cluster, ControlView view)
    {
        var values = new SortedDictionary<string, JsonNode>(StringComparer.Ordinal);
        foreach (var (key, value) in view.Values)
        {
            if (!IsPresence(key)) values[key] = ParseValue(key, value.Json);
        }

        return new ClusterDocument(cluster, values);
    }

    public static bool IsPresence(string key) => ControlKeys.Of(key).Life == KeyLife.Presence;

    /// <exception cref="StartException">The text is not an exported cluster.</exception>
    public static ClusterDocument Parse(string text)
    {
        if (text.Length > CharactersMax) throw new StartException("the input is too large for a cluster export");
        try
        {
            if (JsonNode.Parse(text, documentOptions: WrittenJson.Options) is not JsonObject root)
                throw Wrong("expected a single object: { … }");
            if (root["format"] is not JsonValue format || !format.TryGetValue(out int number) || number != FormatNow)
                throw new StartException($"not a cluster export, or an unsupported version: \"format\" is not {FormatNow}");
            if (root["cluster"] is not JsonValue id || !id.TryGetValue(out Guid cluster))
                throw Wrong("\"cluster\" is not a valid cluster ID");
            if (root["values"] is not JsonObject all) throw Wrong("\"values\" is not an object: { … }");

            var values = new SortedDictionary<string, JsonNode>(StringComparer.Ordinal);
            foreach (var (key, value) in all) values[key] = value?.DeepClone() ?? throw Wrong($"\"{key}\" is null");
            return new ClusterDocument(cluster, values);
        }
        catch (JsonException error)
        {
            throw Wrong(WrittenJson.Complaint(error), error);
        }
        catch (InvalidOperationException error)
        {
            // A name has an unpaired surrogate.
            throw Wrong(error.Message, error);
        }
    }

    public string Format()
    {
        var values = new JsonObject();
        foreach (var (key, value) in Values) values[key] = value.DeepClone();
        var root = new JsonObject { ["format"] = FormatNow, ["cluster"] = Cluster, ["values"] = values };
        return root.ToJsonString(Readable) + "\n";
    }

    /// <summary>A value of the control plane as JSON.</summary>
    public static JsonNode ParseValue(string key, string json)
    {
        try
        {
            return JsonNode.Parse(json) ?? throw new StartException($"{key} in the control plane is empty");
        }
        catch (JsonException error)
        {
            throw new StartException($"{key} in the control plane is not JSON: {error.Message}", error);
        }
    }

    private static StartException Wrong(string problem, Exception? cause = null) => new($"not a valid cluster export: {problem}", cause);
}
