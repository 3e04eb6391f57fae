using System.Net.Sockets;
using System.Threading.Channels;
using Microsoft.Extensions.Logging;

namespace Gateway.Network.Discovery;

/// <summary>The ports of one protocol, one for each link. One caller at a time.</summary>
internal sealed class MulticastPorts<T>(MulticastGroup group, ChannelWriter<Arrival?> inbox, ILogger logger)
    where T : IResponder
{
    private readonly Dictionary<(int, AddressFamily), MulticastPort<T>> _ports = [];

    /// <summary>The links whose refusal is in the log already.</summary>
    private readonly HashSet<(int, AddressFamily)> _refused = [];

    /// <summary>Without those whose packets did not leave.</summary>
    public IEnumerable<T> Responders => _ports.Values.Where(port => !port.HasFailed).Select(port => port.Responder);

    public TimeSpan Due => Responders.Select(responder => responder.Due).Append(TimeSpan.MaxValue).Min();

    /// <summary>Opens and closes ports to match the links. One that cannot be opened is tried again at the next call.</summary>
    /// <param name="keeps">Tells a responder of its link. Returns false if it must be replaced.</param>
    public async Task FollowAsync(IReadOnlyList<Link> links, Func<T, Link, bool> keeps, Func<Link, T> make)
    {
        foreach (var (key, port) in _ports.ToList())
        {
            if (!port.HasFailed && links.FirstOrDefault(one => one.Key == key) is { } link && keeps(port.Responder, link)) continue;

            _ports.Remove(key);
            await port.DisposeAsync();
        }

        _refused.IntersectWith(links.Select(link => link.Key));
        foreach (var link in links.Where(link => !_ports.ContainsKey(link.Key)))
        {
            try
            {
                _ports[link.Key] = new MulticastPort<T>(group, link, make(link), inbox, logger);
                _refused.Remove(link.Key);
            }
            catch (SocketException error)
            {
                if (_refused.Add(link.Key)) Log.CannotJoin(logger, group.Protocol, link.Device, group.On(link), error.Message);
            }
        }
    }

    public async Task CloseAsync()
    {
        foreach (var port in _ports.Values) await port.DisposeAsync();
        _ports.Clear();
    }

    public void SendDue(TimeSpan now)
    {
        foreach (var port in _ports.Values) port.SendDue(now);
    }
}
