using Gateway.Replication.Control.Etcd;

namespace Gateway.Replication.Tests.Control.Etcd;

/// <summary>For tests that are not about time limits. Beside other tests, etcd may take seconds for a connection or a flush.</summary>
internal static class PatientOptions
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    public static EtcdOptions For(IReadOnlyList<Uri> endpoints) =>
        new() { Endpoints = endpoints, ConnectTimeout = Patience, AttemptTimeout = Patience };
}
