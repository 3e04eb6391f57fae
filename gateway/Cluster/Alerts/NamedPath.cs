namespace Gateway.Cluster.Alerts;

/// <summary>A path that the text of an alert or event names. The API hides it there from users without access to it.</summary>
internal sealed record NamedPath(string Volume, string Path);
