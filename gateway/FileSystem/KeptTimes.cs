namespace Gateway.FileSystem;

/// <summary>The times that a change of content leaves as they are, because its open has frozen them (MS-FSA 2.1.4.17).</summary>
[Flags]
internal enum KeptTimes : byte
{
    None = 0,
    Write = 1,

    /// <summary>The change time that SMB clients see.</summary>
    Declared = 2,
}
