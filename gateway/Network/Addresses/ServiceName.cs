namespace Gateway.Network.Addresses;

/// <summary>The Kubernetes Service at which clients find a volume. Its EndpointSlice has the same name.</summary>
internal sealed record ServiceName(string Volume, string Name, string Namespace)
{
    /// <summary>The name that pods resolve, whatever the domain of their cluster is.</summary>
    public string Host => $"{Name}.{Namespace}.svc";
}
