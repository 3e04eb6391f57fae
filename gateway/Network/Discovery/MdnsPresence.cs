using System.Security.Cryptography;
using System.Threading.Channels;
using Microsoft.Extensions.Logging;

namespace Gateway.Network.Discovery;

/// <summary>Multicast DNS on all links, and whether the name is ours. One caller at a time.</summary>
internal sealed class MdnsPresence(ChannelWriter<Arrival?> inbox, ILogger logger)
{
    private readonly Random _random = new(RandomNumberGenerator.GetInt32(int.MaxValue));
    private volatile string? _lostName;
    private (string? Name, bool LeavesAddresses) _claimed;

    public MulticastPorts<MdnsResponder> Ports { get; } = new(MulticastGroup.Mdns, inbox, logger);

    /// <summary>The name of the offer, if another device on any link has it; otherwise null. Any thread.</summary>
    public string? LostName => _lostName;

    /// <summary>True if the name is claimed, or if there is no port on which to try.</summary>
    public bool Allows(string name) => _claimed.Name == name || !Ports.Responders.Any();

    public Task FollowAsync(Offer offer, IReadOnlyList<Link> links, TimeSpan now) => Ports.FollowAsync(
        links,
        (responder, link) =>
        {
            responder.Follow(offer, link, now);
            return true;
        },
        link => new MdnsResponder(offer, link, _random, now));

    /// <summary>Returns true if the name has just been claimed or lost.</summary>
    public bool NoteClaims(string name)
    {
        var before = (Claimed: _claimed, Lost: _lostName);
        var claiming = Ports.Responders.Where(responder => responder.State == ClaimState.Claimed).ToList();
        _lostName = Ports.Responders.Any(responder => responder.State == ClaimState.Lost) ? name : null;
        if (_lostName is not null) _claimed = default;
        else if (claiming.Count > 0) _claimed = (name, claiming.Exists(responder => responder.LeavesAddresses));

        if (_claimed != before.Claimed && _claimed.Name is not null)
        {
            if (_claimed.LeavesAddresses) Log.AnnouncedBeside(logger, name);
            else Log.Announced(logger, name);
        }

        return before != (_claimed, _lostName);
    }

    public Task WithdrawAsync()
    {
        (_claimed, _lostName) = (default, null);
        return Ports.CloseAsync();
    }
}
