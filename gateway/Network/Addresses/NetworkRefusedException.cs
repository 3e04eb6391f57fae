using System.Runtime.InteropServices;

namespace Gateway.Network.Addresses;

/// <summary>The kernel refused a change or a query of the network.</summary>
/// <param name="what">The operation, to complete "cannot … ".</param>
/// <param name="errno">The kernel's reason.</param>
internal sealed class NetworkRefusedException(string what, int errno)
    : IOException($"cannot {what}: {Marshal.GetPInvokeErrorMessage(errno)}");
