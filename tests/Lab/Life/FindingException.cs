namespace Gateway.Lab.Life;

/// <summary>The cluster has broken a promise.</summary>
internal sealed class FindingException(string message) : Exception(message);
