using Gateway.FileSystem.Security;

namespace Gateway.FileSystem.Opens;

/// <summary>
/// Decides which caching must be broken before an open, and what the open may cache itself: MS-FSA 2.1.4.12 and 2.1.5.18 with the additions
/// of MS-SMB2 3.3.5.9.8, where Windows and Samba agree. Everything runs under the lock of the opened file.
/// </summary>
internal static class CachingRules
{
    private const AccessMask PlainStat =
        AccessMask.Synchronize | AccessMask.ReadAttributes | AccessMask.WriteAttributes;

    /// <summary>An open for attributes only breaks no oplock.</summary>
    public static bool IsStatOpen(AccessMask access) => IsWithin(access, PlainStat);

    /// <summary>An oplock in terms of leases.</summary>
    public static LeaseState StateOf(OplockLevel level) => level switch
    {
        OplockLevel.Batch => LeaseState.All,
        OplockLevel.Exclusive => LeaseState.Read | LeaseState.Write,
        OplockLevel.LevelTwo => LeaseState.Read,
        _ => LeaseState.None,
    };

    /// <summary>
    /// Breaks the caching that conflicts with a new open. True when the open must wait for acknowledgements and then be retried.
    /// </summary>
    public static bool Contend(OpenedContent content, in Contender contender, BreakList breaks, out Others others)
    {
        others = default;
        var waits = false;
        foreach (var open in content.Opens)
        {
            if (open.Caching.Lease is { } lease && contender.Owns(lease)) continue;

            var state = open.Caching.State;
            others.Note(open, state);
            if (contender.SparesCaching(open.Caching.Lease is not null))
            {
                others.Writes |= (state & LeaseState.Write) != 0;
                continue;
            }

            waits |= Contend(open, state, contender, breaks);
        }

        return waits;
    }

    private static bool Contend(Open open, LeaseState state, in Contender contender, BreakList breaks)
    {
        var awaited = contender.Violates ? LeaseState.Handle : LeaseState.Write;
        var to = state & ~awaited;
        if (contender.Overwrites) to &= ~(LeaseState.Handle | LeaseState.Read);

        var breaking = open.Caching.Lease is { Breaking: true };
        // Wait for a break in progress, except on a directory: its client only has to list it again, which affects no other client.
        if ((state & ~to) == 0) return breaking && !open.IsDirectory;

        // The truncation would break the rest at once.
        if (contender.Overwrites) to = LeaseState.None;
        open.Caching.Break(to, breaks);
        // Check again: a disconnected client may already have lost the caching.
        return (open.Caching.State & awaited) != 0 || (breaking && !contender.IsFirst);
    }

    /// <summary>The part of the requested caching that is granted. An oplock level is expressed as a lease state.</summary>
    public static LeaseState Granted(
        OpenedContent content, in CachingRequest asked, in Others others, bool isDirectory)
    {
        var leases = asked.Level == OplockLevel.Lease;
        var granted = leases ? asked.State & LeaseState.All : StateOf(asked.Level);
        if ((granted & LeaseState.Read) == 0 || others.Writes || content.Locks.Any) return LeaseState.None;
        if (isDirectory || others.Any) granted &= ~LeaseState.Write;
        if (leases) return others.Oplocks ? granted & ~LeaseState.Handle : granted;
        return others.HandleCached ? LeaseState.None : granted;
    }

    /// <summary>The oplock that corresponds to the state; level II for one without write caching.</summary>
    public static OplockLevel LevelOf(LeaseState state) => state switch
    {
        LeaseState.All => OplockLevel.Batch,
        LeaseState.Read | LeaseState.Write => OplockLevel.Exclusive,
        LeaseState.Read or (LeaseState.Read | LeaseState.Handle) => OplockLevel.LevelTwo,
        _ => OplockLevel.None,
    };

    internal static bool IsWithin(AccessMask access, AccessMask bits) => access != 0 && (access & ~bits) == 0;
}

/// <summary>A requested open, as the caching rules see it.</summary>
internal readonly record struct Contender
{
    private const AccessMask LeaseStat = AccessMask.ReadControl;

    public required Guid Client { get; init; }

    public required CachingRequest Caching { get; init; }

    public required AccessMask Access { get; init; }

    /// <summary>It has a sharing violation, which a client with handle caching may still resolve by closing its open.</summary>
    public bool Violates { get; init; }

    /// <summary>It truncates the file, regardless of its access mask.</summary>
    public bool Overwrites { get; init; }

    /// <summary>It has not waited before.</summary>
    public bool IsFirst { get; init; }

    public bool Owns(Lease lease) =>
        Caching.Level == OplockLevel.Lease && lease.Key == Caching.Key && lease.Client == Client;

    /// <summary>Reading the security descriptor breaks oplocks, but not leases.</summary>
    public bool SparesCaching(bool lease)
    {
        if (Overwrites) return false;
        return CachingRules.IsStatOpen(Access)
            || (lease && CachingRules.IsStatOpen(Access & ~LeaseStat | AccessMask.Synchronize));
    }
}

/// <summary>A summary of the other opens of the content.</summary>
internal struct Others
{
    /// <summary>Another open has caching, or more access than to attributes.</summary>
    public bool Any;

    /// <summary>Another open has handle caching.</summary>
    public bool HandleCached;

    /// <summary>Another open has an oplock.</summary>
    public bool Oplocks;

    /// <summary>Another open keeps its write caching.</summary>
    public bool Writes;

    public void Note(Open open, LeaseState state)
    {
        Any |= open.Caching.Lease is not null || open.Caching.Oplock != OplockLevel.None || !CachingRules.IsStatOpen(open.Access);
        HandleCached |= (state & LeaseState.Handle) != 0;
        Oplocks |= open.Caching.Lease is null && open.Caching.Oplock != OplockLevel.None;
    }
}
