namespace Gateway.FileSystem.Opens;

/// <summary>Which symbolic links an open follows on the server. At others it fails with StoppedOnSymbolicLink.</summary>
public enum LinkUse
{
    None,

    /// <summary>Those before the last name of the path.</summary>
    OnTheWay,

    /// <summary>The last one too, unless the open is for the link itself.</summary>
    All,
}
