using Gateway.Settings;
using Microsoft.Extensions.Logging;

namespace Gateway.Kubernetes.Csi;

/// <summary>The settings that the controller and the node plugin share.</summary>
internal sealed record CsiOptions(string Socket, string DriverName, LogLevel LogLevel, LogOutput LogOutput);
