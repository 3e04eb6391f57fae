namespace Gateway.Administration.Api.Client;

/// <summary>The password of a login was right, but the one-time code is missing or wrong.</summary>
internal sealed class CodeNeededException(string message) : OperationException(ErrorCode.Unauthenticated, message);
