using System.Net;
using Gateway.Protocol.Dns;

namespace Gateway.Network.Discovery;

/// <summary>Decides which records of a zone are sent, when, and to whom (RFC 6762 §6 and §7).</summary>
/// <remarks>Its tables have at most one entry for each record and each name of the zone.</remarks>
internal sealed class MdnsAnswers(Zone zone, Random random)
{
    public const int Port = 5353;

    private static readonly TimeSpan RepeatMin = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan DefenceRepeatMin = TimeSpan.FromMilliseconds(250);

    private readonly Dictionary<DnsRecord, TimeSpan> _multicastAt = [];

    /// <summary>The asker is null if there are several.</summary>
    private readonly Dictionary<DnsRecord, (TimeSpan Due, IPAddress? Asker)> _waiting = [];

    private readonly ReplyBudget _budget = new();

    public TimeSpan Due => _waiting.Count == 0 ? TimeSpan.MaxValue : _waiting.Values.Min(waiting => waiting.Due);

    /// <summary>Returns the replies to the sender alone. Those for the group wait for <see cref="TakeDue"/>.</summary>
    /// <param name="isThisMachine">The sender shares its port with other programs, one of which would get a unicast.</param>
    public IEnumerable<Datagram> Ask(DnsMessage query, IPEndPoint sender, bool isThisMachine, TimeSpan now)
    {
        if (sender.Port != Port) return AskAsLegacy(query, sender, now);

        foreach (var (record, waiting) in _waiting)
        {
            if (sender.Address.Equals(waiting.Asker) && Knows(query, record)) _waiting.Remove(record);
        }

        var isProbe = query.Authorities.Count > 0;
        List<DnsRecord> direct = [];
        foreach (var question in query.Questions)
        {
            var mayBeDirect = question.WantsUnicast && !isProbe && !isThisMachine && !query.IsTruncated;
            foreach (var answer in zone.Answer(question).Where(answer => !Knows(query, answer)))
            {
                // Other caches get a record at least once in a quarter of its life (RFC 6762 §5.4).
                if (mayBeDirect && WasMulticast(answer, TimeSpan.FromSeconds(answer.Seconds / 4), now)) direct.Add(answer);
                else Schedule(answer, now + DelayOf(query, answer), isProbe ? DefenceRepeatMin : RepeatMin, sender.Address);
            }
        }

        return Reply(direct, sender, now);
    }

    /// <summary>Sends the records to the group as soon as that is allowed.</summary>
    public void Announce(IEnumerable<DnsRecord> records, TimeSpan now)
    {
        foreach (var record in records) Schedule(record, now, RepeatMin, null);
    }

    public IEnumerable<Datagram> TakeDue(TimeSpan now)
    {
        if (Due > now) return [];

        var answers = WithWholeSets(_waiting.Where(waiting => waiting.Value.Due <= now).Select(waiting => waiting.Key));
        var additionals = zone.AddTo(answers).Where(record => !WasMulticast(record, RepeatMin, now)).ToList();
        foreach (var record in answers.Concat(additionals))
        {
            _waiting.Remove(record);
            _multicastAt[record] = now;
        }

        return MdnsPackets.Responses(zone, answers, additionals);
    }

    private static bool Knows(DnsMessage query, DnsRecord record) =>
        query.Answers.Any(known => known.Equals(record) && known.Seconds >= record.Seconds / 2);

    private IEnumerable<Datagram> AskAsLegacy(DnsMessage query, IPEndPoint sender, TimeSpan now) =>
        query.Questions is [var only] && zone.Answer(only) is [_, ..] answers && _budget.TryTake(now)
            ? [MdnsPackets.Legacy(query, answers, sender)]
            : [];

    private List<Datagram> Reply(List<DnsRecord> direct, IPEndPoint sender, TimeSpan now)
    {
        if (direct.Count == 0) return [];

        var answers = WithWholeSets(direct);
        return [.. MdnsPackets.Responses(zone, answers, [.. zone.AddTo(answers)], sender).TakeWhile(_ => _budget.TryTake(now))];
    }

    // A unique record replaces all others of its set in a cache.
    private List<DnsRecord> WithWholeSets(IEnumerable<DnsRecord> records) =>
        [.. records.SelectMany(one => zone.Records.Where(other => one.IsUnique && other.IsOfSet(one)).Prepend(one)).Distinct()];

    // Many hosts may answer for a shared record, and must not all do so at once.
    private TimeSpan DelayOf(DnsMessage query, DnsRecord answer) =>
        TimeSpan.FromMilliseconds(query.IsTruncated ? random.Next(400, 500) : answer.IsUnique ? 0 : random.Next(20, 120));

    private bool WasMulticast(DnsRecord record, TimeSpan within, TimeSpan now) =>
        _multicastAt.TryGetValue(record, out var at) && now - at < within;

    private void Schedule(DnsRecord record, TimeSpan due, TimeSpan repeatMin, IPAddress? asker)
    {
        if (_multicastAt.TryGetValue(record, out var last) && due < last + repeatMin) due = last + repeatMin;
        _waiting[record] = _waiting.TryGetValue(record, out var before)
            ? (before.Due < due ? before.Due : due, Equals(before.Asker, asker) ? asker : null)
            : (due, asker);
    }
}
