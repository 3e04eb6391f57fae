namespace Gateway.Protocol.Rquota;

/// <summary>The remote quota protocol, as in Sun's <c>rquota.x</c>. Version 2 is the extension of Linux and the BSDs for groups.</summary>
public static class RquotaProtocol
{
    public const uint Program = 100011;
    public const uint Version1 = 1;
    public const uint Version2 = 2;
    public const int PathBytesMax = 1024;
}

public enum RquotaProcedure : uint
{
    Null = 0,
    GetQuota = 1,
    GetActiveQuota = 2,
}

public enum RquotaType : uint
{
    User = 0,
    Group = 1,
}

public enum RquotaStatus : uint
{
    Ok = 1,
    NoQuota = 2,
    NotPermitted = 3,
}
