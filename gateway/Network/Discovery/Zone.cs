using System.Net;
using System.Text;
using Gateway.Protocol.Dns;

namespace Gateway.Network.Discovery;

/// <summary>The DNS records of an offer on one link (RFC 6763). Immutable.</summary>
internal sealed class Zone
{
    public const int ExportsMax = 16;

    /// <summary>The names of the backup shares are in one record, which must fit into one packet.</summary>
    private const int BackupBytesMax = 900;

    // RFC 6762 §10: two minutes for what names a host, and 75 for the rest.
    private const uint HostSeconds = 120;
    private const uint OtherSeconds = 4500;

    /// <summary>The port of the discard protocol. Time Machine reads only the text of this service.</summary>
    private const int NoPort = 9;

    private static readonly DnsName Types = DnsName.Of("_services", "_dns-sd", "_udp", "local");

    private readonly List<DnsRecord> _records = [];

    /// <param name="addresses">Empty if another program on this machine answers for the name.</param>
    public Zone(Offer offer, IEnumerable<IPAddress> addresses)
    {
        Host = DnsName.Of(offer.Name, "local");
        _records.AddRange(addresses.Select(address => Unique(DnsRecord.OfAddress(Host, address), HostSeconds)));

        // The model chooses the icon in the Finder.
        Mark = Add(offer.Name, "_device-info", 0, ["model=MacSamba", $"id={offer.Id:N}"]);
        if (offer.SmbPort is { } port) Add(offer.Name, "_smb", port, []);
        if (DescribeBackups(offer.BackupShares) is [_, ..] disks) Add(offer.Name, "_adisk", NoPort, ["sys=adVF=0x100", .. disks]);
        foreach (var (at, path) in offer.Exports.Where(path => Fits($"path={path}", DnsRecord.TextBytesMax)).Take(ExportsMax).Index())
            Add(NameExport(offer, path, at), "_nfs", offer.NfsPort, [$"path={path}"]);
    }

    public DnsName Host { get; }

    /// <summary>Has the id of the cluster. It goes with every message, so that gateways tell each other from strangers.</summary>
    public DnsRecord Mark { get; }

    public IReadOnlyList<DnsRecord> Records => _records;

    public bool HasMark(DnsMessage message) =>
        message.Records.Any(record => record.Type == DnsType.Txt && record.Content.Span.SequenceEqual(Mark.Content.Span));

    /// <summary>The records of a name that only this gateway may have; none for any other name.</summary>
    public List<DnsRecord> OwnedAt(DnsName name) => _records.FindAll(record => record.IsUnique && record.Name.Equals(name));

    /// <summary>For a type that an owned name lacks, the answer says so. Otherwise clients wait for it (RFC 6762 §6.1).</summary>
    public List<DnsRecord> Answer(DnsQuestion question)
    {
        var answers = _records.FindAll(question.IsAnsweredBy);
        return answers.Count == 0 && OwnedAt(question.Name) is [_, ..] owned
            ? [Unique(DnsRecord.OfOnlyTypes(question.Name, [.. owned.Select(record => record.Type)]), HostSeconds)]
            : answers;
    }

    /// <summary>What a client would ask for next (RFC 6763 §12, RFC 6762 §6.2).</summary>
    public IEnumerable<DnsRecord> AddTo(IReadOnlyList<DnsRecord> answers)
    {
        var services = _records.FindAll(record => record.IsUnique && answers.Any(
            answer => answer.Type == DnsType.Ptr && answer.Content.Span.SequenceEqual(record.Name.Wire)));
        var addresses = answers.Concat(services).Any(record => record.Type is DnsType.Srv or DnsType.A or DnsType.Aaaa)
            ? Answer(new DnsQuestion(Host, DnsType.A)).Concat(Answer(new DnsQuestion(Host, DnsType.Aaaa)))
            : [];
        return services.Concat(addresses).Except(answers);
    }

    private static DnsRecord Unique(DnsRecord record, uint seconds) => record with { Seconds = seconds, IsUnique = true };

    private static bool Fits(string text, int bytesMax) => Encoding.UTF8.GetByteCount(text) <= bytesMax;

    // Paths that differ only in case would give the same name.
    private static string NameExport(Offer offer, string path, int at)
    {
        if (offer.Exports.Count == 1) return offer.Name;

        var isDistinct = offer.Exports.Count(other => other.Equals(path, StringComparison.OrdinalIgnoreCase)) == 1;
        return $"{offer.Name} ({(isDistinct && Fits($"{offer.Name} ({path})", DnsName.LabelBytesMax) ? path : $"{at + 1}")})";
    }

    // The flags say that the disk is for Time Machine, over SMB. A comma would end the name.
    private static List<string> DescribeBackups(IEnumerable<string> shares)
    {
        List<string> disks = [];
        foreach (var share in shares.Where(share => !share.Contains(',', StringComparison.Ordinal)))
        {
            var disk = $"dk{disks.Count}=adVN={share},adVF=0x82";
            if (Fits(disk, DnsRecord.TextBytesMax) && Fits(string.Concat(disks) + disk, BackupBytesMax)) disks.Add(disk);
        }

        return disks;
    }

    /// <summary>Adds an instance of a service, and returns its TXT record.</summary>
    private DnsRecord Add(string instance, string service, int port, string[] texts)
    {
        var (type, name) = (DnsName.Of(service, "_tcp", "local"), DnsName.Of(instance, service, "_tcp", "local"));
        var listed = DnsRecord.OfPointer(Types, type) with { Seconds = OtherSeconds };
        if (!_records.Contains(listed)) _records.Add(listed);
        _records.Add(DnsRecord.OfPointer(type, name) with { Seconds = OtherSeconds });
        _records.Add(Unique(DnsRecord.OfServer(name, Host, port), HostSeconds));
        _records.Add(Unique(DnsRecord.OfTexts(name, texts), OtherSeconds));
        return _records[^1];
    }
}
