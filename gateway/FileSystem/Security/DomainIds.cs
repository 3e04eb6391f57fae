namespace Gateway.FileSystem.Security;

/// <summary>The ids of an Active Directory domain: uid and gid are <paramref name="First"/> plus the RID, as with SSSD.</summary>
public sealed record DomainIds(Sid Domain, uint First)
{
    /// <summary>RIDs from here on have no id.</summary>
    public const uint Count = 200_000;

    public bool Contains(uint id) => id >= First && id - First < Count;

    public uint? IdOf(Sid sid) => sid.IsIn(Domain) && sid.RelativeId < Count ? First + sid.RelativeId : null;

    public Sid? SidOf(uint id) => Contains(id) ? Domain.With(id - First) : null;
}
