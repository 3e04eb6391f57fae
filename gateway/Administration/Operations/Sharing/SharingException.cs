namespace Gateway.Administration.Operations.Sharing;

/// <summary>A share or an export is invalid, alone or beside the others.</summary>
internal sealed class SharingException(string message) : OperationException(ErrorCode.Invalid, message);
