namespace Gateway.Replication.Links.Tls;

/// <summary>What a certificate's holder is to the cluster.</summary>
public enum LinkRole
{
    /// <summary>Issues the certificates.</summary>
    Authority,

    /// <summary>Accepts links, and opens them only to fetch slices with a ticket.</summary>
    Node,

    /// <summary>Opens links, and accepts none.</summary>
    Gateway,
}
