using System.Collections.Immutable;
using Gateway.Smb.Pipes;

namespace Gateway.Smb;

internal sealed partial class SmbServer
{
    private PipeServer? _pipes;

    /// <summary>Returns the gids of the groups that have a name; the same object while they do not change.</summary>
    public Func<IReadOnlyDictionary<string, uint>> GroupNames { get; set; } = () => ImmutableDictionary<string, uint>.Empty;

    /// <summary>The named pipes of IPC$.</summary>
    public PipeServer Pipes => LazyInitializer.EnsureInitialized(ref _pipes, () => new PipeServer(new SmbServerDirectory(this)));
}
