using Gateway.Identity.Kerberos;
using Gateway.Identity.Users.Domains;
using Gateway.Protocol.Ldap;

namespace Gateway.Cluster.Domain;

/// <summary>Explains the failures of requests to the domain.</summary>
internal static class DomainFailures
{
    /// <summary>Null for other exceptions.</summary>
    public static OperationException? Explain(Exception error) => error switch
    {
        DomainUnavailableException => new(ErrorCode.Unavailable, error.Message, DomainCheck.ReachAdvice),
        KerberosException => OperationException.Conflict($"the domain refuses the cluster: {error.Message}", "see nasgate domain status"),
        LdapException refusal => OperationException.Conflict(
            $"the domain refuses the change: {error.Message}",
            refusal.Code == LdapCode.InsufficientAccessRights ? "use an account that may create and change computers there" : null),
        _ => null,
    };
}
