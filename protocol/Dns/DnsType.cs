using System.Diagnostics.CodeAnalysis;

namespace Gateway.Protocol.Dns;

/// <summary>The types of records that service discovery uses. A message may have others.</summary>
[SuppressMessage("Naming", "CA1720", Justification = "PTR is the name of the specification.")]
public enum DnsType : ushort
{
    A = 1,
    Ptr = 12,
    Txt = 16,
    Aaaa = 28,
    Srv = 33,
    Nsec = 47,

    /// <summary>Only in questions.</summary>
    Any = 255,
}
