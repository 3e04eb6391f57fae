namespace Gateway.Nfs.Exports;

/// <summary>The configured exports are invalid. The message is for the administrator.</summary>
internal sealed class ExportException(string message) : Exception(message);
