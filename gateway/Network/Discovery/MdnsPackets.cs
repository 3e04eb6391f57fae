using System.Net;
using Gateway.Protocol.Dns;

namespace Gateway.Network.Discovery;

/// <summary>Puts records into packets that no link has to fragment.</summary>
internal static class MdnsPackets
{
    /// <summary>The smallest MTU of IPv6, without the headers of IP and UDP.</summary>
    public const int BytesMax = 1232;

    /// <summary>RFC 1035 §4.2.1.</summary>
    private const int LegacyBytesMax = 512;

    private const uint LegacySecondsMax = 10;

    /// <summary>Asks whether another host has the names of the zone (RFC 6762 §8.1).</summary>
    /// <remarks>It asks for replies by multicast, because another program may get those to the port (RFC 6762 §15.1).</remarks>
    public static IEnumerable<Datagram> Probes(Zone zone) =>
        from names in Split(
            zone.Records.Where(record => record.IsUnique).GroupBy(record => record.Name),
            name => new DnsQuestion(name.Key, DnsType.Any).Bytes + name.Sum(record => record.Bytes), RoomBeside(zone))
        let proposed = names.SelectMany(name => name).Select(record => record with { IsUnique = false }).ToList()
        select new Datagram(new DnsMessage
        {
            Questions = [.. names.Select(name => new DnsQuestion(name.Key, DnsType.Any))],
            Authorities = proposed,
            Additionals = proposed.Contains(zone.Mark) ? [] : [zone.Mark with { IsUnique = false }],
        }.ToBytes());

    /// <param name="to">Null for the multicast group.</param>
    public static IEnumerable<Datagram> Responses(Zone zone, List<DnsRecord> answers, List<DnsRecord> additionals, IPEndPoint? to = null) =>
        from records in Split(answers.Concat(additionals), record => record.Bytes, RoomBeside(zone))
        where records.Exists(answers.Contains)
        select new Datagram(
            new DnsMessage
            {
                IsResponse = true,
                Answers = records.FindAll(answers.Contains),
                Additionals = [.. records.Append(zone.Mark).Except(records.Where(answers.Contains))],
            }.ToBytes(),
            to);

    /// <summary>Without the cache-flush bit, which would also remove the records of a successor (RFC 6762 §10.1).</summary>
    public static IEnumerable<Datagram> Goodbyes(IEnumerable<DnsRecord> records) =>
        from some in Split(records.Select(record => record with { Seconds = 0, IsUnique = false }), record => record.Bytes, BytesMax)
        select new Datagram(new DnsMessage { IsResponse = true, Answers = some }.ToBytes());

    /// <summary>The reply to an ordinary DNS client (RFC 6762 §6.7).</summary>
    public static Datagram Legacy(DnsMessage query, List<DnsRecord> answers, IPEndPoint to)
    {
        var reply = new DnsMessage { Id = query.Id, IsResponse = true, Questions = query.Questions };
        for (var count = answers.Count; ; count--)
        {
            var some = answers.Take(count).Select(record => record with { Seconds = LegacySecondsMax, IsUnique = false });
            var bytes = (reply with { Answers = [.. some], IsTruncated = count < answers.Count }).ToBytes();
            if (bytes.Length <= LegacyBytesMax || count == 0) return new Datagram(bytes, to);
        }
    }

    private static int RoomBeside(Zone zone) => BytesMax - zone.Mark.Bytes;

    private static List<List<T>> Split<T>(IEnumerable<T> parts, Func<T, int> bytesOf, int room)
    {
        var (packets, left) = (new List<List<T>>(), 0);
        foreach (var part in parts)
        {
            if (bytesOf(part) > left)
            {
                packets.Add([]);
                left = room - DnsMessage.HeaderBytes;
            }

            packets[^1].Add(part);
            left -= bytesOf(part);
        }

        return packets;
    }
}
