using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Gateway.Replication.Links.Tls;

namespace Gateway.Cluster.Machines.Certificates;

/// <summary>
/// The certificate that a machine shows to etcd and on its join port. It names the machine's address and no node or gateway, so node
/// links do not accept it.
/// </summary>
internal static class MachineCertificate
{
    private const string UnitOid = "2.5.4.11";
    private const string GatewayUnit = "Gateway machine";

    public static CertificateRequest Request(Guid cluster, MachineRecord machine, PublicKey key)
    {
        var subject = new X500DistinguishedNameBuilder();
        subject.AddOrganizationName($"Nasgate cluster {cluster:D}");
        subject.AddOrganizationalUnitName(machine.Witness ? "Witness machine" : GatewayUnit);
        subject.AddCommonName(machine.Name);
        var request = new CertificateRequest(subject.Build(), key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(key, false));
        request.CertificateExtensions.Add(NameOf(IPAddress.Parse(machine.Address)));
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(false, false, 0, true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.DigitalSignature, true));
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension([new("1.3.6.1.5.5.7.3.1"), new("1.3.6.1.5.5.7.3.2")], true));
        return request;
    }

    /// <summary>Whether the holder has the cluster's secret. Does not check the issuer.</summary>
    public static bool IsOfGateway(X509Certificate2 certificate) => certificate.SubjectName.EnumerateRelativeDistinguishedNames()
        .Any(part => !part.HasMultipleElements && part.GetSingleElementType().Value == UnitOid
            && part.GetSingleElementValue() == GatewayUnit);

    /// <summary>Whether a certificate in PEM is for this address.</summary>
    public static bool Names(string pem, IPAddress address)
    {
        using var certificate = X509Certificate2.CreateFromPem(pem);
        return certificate.Extensions.OfType<X509SubjectAlternativeNameExtension>()
            .Any(names => names.EnumerateIPAddresses().Contains(address));
    }

    /// <summary>A request for the same subject, key and extensions, with today's usage. The signature adds one more.</summary>
    /// <param name="address">Takes the place of the one that it names; null to keep that.</param>
    public static CertificateRequest RequestLike(X509Certificate2 old, IPAddress? address = null)
    {
        var request = new CertificateRequest(old.SubjectName, old.PublicKey, HashAlgorithmName.SHA256);
        foreach (var extension in old.Extensions.Where(extension => extension is not X509AuthorityKeyIdentifierExtension))
        {
            request.CertificateExtensions.Add(extension switch
            {
                X509SubjectAlternativeNameExtension when address is not null => NameOf(address),
                X509EnhancedKeyUsageExtension when LinkIdentity.TryRead(old) is { } holder => LinkUsage.Of(holder.Role),
                _ => extension,
            });
        }

        return request;
    }

    private static X509Extension NameOf(IPAddress address)
    {
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(address);
        return names.Build();
    }
}
