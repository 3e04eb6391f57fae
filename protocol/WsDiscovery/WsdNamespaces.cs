using System.Xml.Linq;

namespace Gateway.Protocol.WsDiscovery;

/// <summary>The XML namespaces of WS-Discovery (April 2005) and the Devices Profile (February 2006), which Windows speaks.</summary>
internal static class WsdNamespaces
{
    public static readonly XNamespace Soap = "http://www.w3.org/2003/05/soap-envelope";
    public static readonly XNamespace Addressing = "http://schemas.xmlsoap.org/ws/2004/08/addressing";
    public static readonly XNamespace Discovery = "http://schemas.xmlsoap.org/ws/2005/04/discovery";
    public static readonly XNamespace Transfer = "http://schemas.xmlsoap.org/ws/2004/09/transfer";
    public static readonly XNamespace Exchange = "http://schemas.xmlsoap.org/ws/2004/09/mex";
    public static readonly XNamespace Devices = "http://schemas.xmlsoap.org/ws/2006/02/devprof";
    public static readonly XNamespace PlugAndPlay = "http://schemas.microsoft.com/windows/pnpx/2005/10";
    public static readonly XNamespace Publication = "http://schemas.microsoft.com/windows/pub/2005/07";

    /// <summary>The usual prefixes. Some clients compare the names of types as text.</summary>
    public static IEnumerable<XAttribute> Declare() =>
    [
        new(XNamespace.Xmlns + "soap", Soap),
        new(XNamespace.Xmlns + "wsa", Addressing),
        new(XNamespace.Xmlns + "wsd", Discovery),
        new(XNamespace.Xmlns + "wsx", Exchange),
        new(XNamespace.Xmlns + "wsdp", Devices),
        new(XNamespace.Xmlns + "pnpx", PlugAndPlay),
        new(XNamespace.Xmlns + "pub", Publication),
    ];
}
